package io.reactorraft.spring.boot.internal.monitoring;

import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.oneLine;
import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.refusal;

import io.reactorraft.coordination.CoordinationAdmin;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import reactor.core.publisher.Mono;

/**
 * Lists jobs, locks, leaderships and sessions. Where the application allows it, an operator can run and pause a job, and free a lock.
 *
 * <p>A name comes in the body, since it may have any character. So Spring Boot also demands the content type of JSON, which a foreign page
 * in a browser may not send. Operations return no publisher, so Spring Boot calls them on threads that may block.
 */
@WebEndpoint(id = "raftjobs")
public final class JobsEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(JobsEndpoint.class);

    private final Supplier<CoordinationAdmin> admin;
    private final boolean hasMemory;
    private final EndpointAccess access;

    /** @param hasMemory whether this application has the group remember its jobs */
    public JobsEndpoint(Supplier<CoordinationAdmin> admin, boolean hasMemory, EndpointAccess access) {
        this.access = access;
        this.admin = admin;
        this.hasMemory = hasMemory;
    }

    /** {@code GET /actuator/raftjobs}. With {@code ?after=ID}, the list of jobs begins behind that id. */
    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> list(@Nullable String after) {
        CoordinationAdmin group = admin.get();
        return EndpointAnswers.await(Mono.zip(
                        after == null ? group.jobs() : group.jobsAfter(after),
                        group.locks(),
                        group.leaderships(),
                        group.sessions())
                .map(lists -> {
                    Map<String, Object> document = new LinkedHashMap<>();
                    document.put("memory", hasMemory);
                    document.put("jobs", Documents.of(lists.getT1(), Documents::job));
                    document.put("locks", Documents.of(lists.getT2(), Documents::held));
                    document.put("leaderships", Documents.of(lists.getT3(), Documents::held));
                    document.put("sessions", Documents.of(lists.getT4(), Documents::session));
                    return new WebEndpointResponse<>(document);
                }));
    }

    /** For instance {@code POST /actuator/raftjobs/run} with {@code {"name": "invoices.send"}}. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> act(@Selector String action, String name, @Nullable String reason) {
        if (!access.allowsWrites()) {
            return access.refusal();
        }
        CoordinationAdmin group = admin.get();
        Mono<Boolean> request = switch (action) {
            case "run" -> Mono.defer(() -> group.runNow(name));
            case "pause" -> Mono.defer(() -> group.pause(name));
            case "resume" -> Mono.defer(() -> group.resume(name));
            case "free" -> Mono.defer(() -> group.freeLock(name));
            default -> null;
        };
        if (request == null) {
            return refusal(
                    WebEndpointResponse.STATUS_NOT_FOUND,
                    "'" + action + "' is no action: post to run, pause, resume or free");
        }
        LOG.info(
                "/actuator/raftjobs/{} was called for '{}'{}",
                action,
                oneLine(name),
                reason == null ? "" : ": " + oneLine(reason));
        String missing = action.equals("free") ? "nobody holds the lock '" : "the group remembers no job '";
        return EndpointAnswers.await(request.map(found -> found
                ? new WebEndpointResponse<>(Map.<String, Object>of("action", action, "name", name))
                : refusal(WebEndpointResponse.STATUS_NOT_FOUND, missing + name + "'")));
    }
}
