package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import reactor.core.publisher.Mono;

/** Waits for the group's answer for both actuator endpoints, and turns a refusal into a response. */
final class EndpointAnswers {
    static final int UNPROCESSABLE = 422;

    /** Only this status means that a failed request may have been carried out. */
    private static final int UNKNOWN_OUTCOME = 504;

    /** The node and the group's requests give up earlier. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(5);

    private EndpointAnswers() {}

    static WebEndpointResponse<Map<String, Object>> await(Mono<WebEndpointResponse<Map<String, Object>>> request) {
        return request.onErrorResume(
                        failed -> failed instanceof RaftException || failed instanceof IllegalArgumentException,
                        failed -> Mono.just(refusal(status(failed), String.valueOf(failed.getMessage()))))
                .blockOptional(MAX_DURATION)
                .orElseThrow();
    }

    static WebEndpointResponse<Map<String, Object>> refusal(int status, String reason) {
        return new WebEndpointResponse<>(Map.of("reason", reason), status);
    }

    private static int status(Throwable failed) {
        if (failed instanceof RaftException.Rejected || failed instanceof IllegalArgumentException) {
            return UNPROCESSABLE;
        }
        return failed instanceof RaftException.OutcomeUnknown
                ? UNKNOWN_OUTCOME
                : WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE;
    }
}
