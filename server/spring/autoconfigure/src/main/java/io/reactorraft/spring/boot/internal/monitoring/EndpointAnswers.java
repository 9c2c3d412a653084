package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import reactor.core.publisher.Mono;

/** Waits for the group's answer for the actuator endpoints, and turns a refusal into a response. */
final class EndpointAnswers {
    static final int UNPROCESSABLE = 422;

    /** Only this status means that a failed request may have been carried out. */
    private static final int UNKNOWN_OUTCOME = 504;

    /** The node and the group's requests give up earlier. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(5);

    private EndpointAnswers() {}

    static WebEndpointResponse<Map<String, Object>> await(Mono<WebEndpointResponse<Map<String, Object>>> request) {
        return await(request, refusal -> refusal);
    }

    /** For an answer whose body is no document. */
    static WebEndpointResponse<?> awaitAny(Mono<WebEndpointResponse<?>> request) {
        return await(request, refusal -> refusal);
    }

    private static <T> T await(Mono<T> request, Function<WebEndpointResponse<Map<String, Object>>, T> asAnswer) {
        return request.onErrorResume(
                        failed -> failed instanceof RaftException || failed instanceof IllegalArgumentException,
                        failed ->
                                Mono.just(asAnswer.apply(refusal(status(failed), String.valueOf(failed.getMessage())))))
                .blockOptional(MAX_DURATION)
                .orElseThrow();
    }

    /** For a caller's text in the log. */
    static String oneLine(String text) {
        return text.replaceAll("[\\p{Cc}\\u2028\\u2029]", "?");
    }

    static WebEndpointResponse<Map<String, Object>> refusal(int status, String reason) {
        return new WebEndpointResponse<>(Map.of("reason", reason), status);
    }

    static int status(Throwable failed) {
        return switch (failed) {
            case RaftException.Rejected _, IllegalArgumentException _ -> UNPROCESSABLE;
            case RaftException.OutcomeUnknown _ -> UNKNOWN_OUTCOME;
            default -> WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE;
        };
    }
}
