package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.stream.GapException;
import java.net.URI;
import java.time.Duration;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Answers a request that failed in the group with a problem document, unless the application has a handler for the failure.
 *
 * <p>Only the message of a rejection is written for the caller. Other messages name members, addresses and files, so they go to the log.
 * No answer says that the request had no effect, because an earlier command of the same handler may have succeeded.
 */
@ControllerAdvice
@Order(Ordered.LOWEST_PRECEDENCE)
public final class ProblemAdvice {
    static final String TYPE_PREFIX = "urn:reactor-raft:problem:";

    private static final String BEAN = "raftProblemAdvice";
    private static final String BEAN_OF_TABLES = "raftTablesProblemAdvice";
    private static final Logger LOG = LoggerFactory.getLogger(ProblemAdvice.class);

    /**
     * Unlike a condition, this also runs at each start of an application that was processed ahead of time, so the property stays free.
     * The definition comes after the application's, whose advices therefore win a tie of the order.
     */
    public static BeanDefinitionRegistryPostProcessor definedIfWanted(Environment environment) {
        return registry -> {
            Stream.of(BEAN, BEAN_OF_TABLES)
                    .filter(registry::containsBeanDefinition)
                    .forEach(registry::removeBeanDefinition);
            if (Binder.get(environment)
                    .bindOrCreate(ProblemProperties.PREFIX, ProblemProperties.class)
                    .problems()) {
                registry.registerBeanDefinition(BEAN, new RootBeanDefinition(ProblemAdvice.class));
                if (ClassUtils.isPresent(
                        "io.reactorraft.coordination.table.ShapeException", ProblemAdvice.class.getClassLoader())) {
                    registry.registerBeanDefinition(BEAN_OF_TABLES, new RootBeanDefinition(OfTables.class));
                }
            }
        };
    }

    /** A class of its own, because an application may have excluded the library of the tables. */
    @ControllerAdvice
    @Order(Ordered.LOWEST_PRECEDENCE)
    static final class OfTables {

        /** No 503, because waiting does not help. The message names classes, so it goes to the log. Its causes may quote keys. */
        @ExceptionHandler(ShapeException.class)
        ResponseEntity<ProblemDetail> answer(Throwable thrown, ShapeException unfit) throws Throwable {
            rethrowIfItHasAStatus(thrown);
            LOG.error(
                    "A request is answered with 500, because this release does not fit the stored data: {}",
                    unfit.getMessage());
            return problem(
                    HttpStatus.INTERNAL_SERVER_ERROR,
                    IncompatibleData.TYPE,
                    IncompatibleData.DETAIL,
                    new HttpHeaders());
        }
    }

    /** @param thrown is the failure, or has it among its causes */
    @ExceptionHandler(RaftException.class)
    ResponseEntity<ProblemDetail> answer(Throwable thrown, RaftException failure) throws Throwable {
        rethrowIfItHasAStatus(thrown);
        return switch (failure) {
            case RaftException.Rejected rejected
            when rejected.isFailure() -> {
                LOG.warn("A request is answered with 500, because {}", failure.getMessage());
                yield problem(
                        HttpStatus.INTERNAL_SERVER_ERROR,
                        "failed",
                        "The application's rules failed on this request. The log has the cause.",
                        new HttpHeaders());
            }
            case RaftException.Rejected _ ->
                problem(HttpStatus.CONFLICT, "rejected", String.valueOf(failure.getMessage()), new HttpHeaders());
            case RaftException.OutcomeUnknown _ -> {
                LOG.warn("A request is answered with 500, because its outcome is unknown: {}", failure.getMessage());
                yield problem(
                        HttpStatus.INTERNAL_SERVER_ERROR,
                        "outcome-unknown",
                        "The request may have had an effect, or may still have one. Check before you repeat it.",
                        new HttpHeaders());
            }
            case RaftException.Overloaded full -> unavailable(failure, full.retryAfter());
            default -> unavailable(failure, Duration.ZERO);
        };
    }

    private static ResponseEntity<ProblemDetail> unavailable(Throwable failure, Duration wait) {
        LOG.warn("A request is answered with 503: {}", failure.getMessage());
        HttpHeaders headers = new HttpHeaders();
        headers.set(HttpHeaders.RETRY_AFTER, Long.toString(Math.max(1, (wait.toMillis() + 999) / 1000)));
        return problem(
                HttpStatus.SERVICE_UNAVAILABLE,
                "unavailable",
                "The service is not available at the moment. Try again later.",
                headers);
    }

    @ExceptionHandler(GapException.class)
    ResponseEntity<ProblemDetail> answer(Throwable thrown, GapException gap) throws Throwable {
        rethrowIfItHasAStatus(thrown);
        LOG.info("A request is answered with 410: {}", gap.getMessage());
        return problem(
                HttpStatus.GONE,
                "gap",
                "The position is no longer valid. Read the state again without a position.",
                new HttpHeaders());
    }

    /** Spring also matches causes, but an application that wraps the failure in a status has made its choice. */
    private static void rethrowIfItHasAStatus(Throwable thrown) throws Throwable {
        if (thrown instanceof ErrorResponse
                || AnnotatedElementUtils.hasAnnotation(thrown.getClass(), ResponseStatus.class)) {
            throw thrown;
        }
    }

    /** With a content type of its own, the document also reaches a client that accepts only events. */
    private static ResponseEntity<ProblemDetail> problem(
            HttpStatus status, String type, String detail, HttpHeaders headers) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, detail);
        problem.setType(URI.create(TYPE_PREFIX + type));
        return ResponseEntity.status(status)
                .headers(headers)
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .body(problem);
    }
}
