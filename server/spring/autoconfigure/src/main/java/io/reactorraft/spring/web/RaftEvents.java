package io.reactorraft.spring.web;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Update;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.http.server.reactive.ServerHttpResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Turns a stream of a node into server-sent events that outlast proxies and restarts:
 *
 * <pre>{@code
 * @GetMapping("/seats")
 * Flux<ServerSentEvent<Hall>> seats() {
 *     return RaftEvents.sse(node.watch(hall::state), node.leadership());
 * }
 * }</pre>
 */
public final class RaftEvents {
    /** Shorter than the idle timeout of any usual proxy. */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /** Several elections fit into this time. */
    static final Duration MAX_WITHOUT_LEADER = Duration.ofSeconds(10);

    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);
    private static final Pattern CARRIAGE_RETURN = Pattern.compile("\r\n?");
    private static final Logger LOG = LoggerFactory.getLogger(RaftEvents.class);

    private RaftEvents() {}

    /**
     * Emits each value as the data of an event. Spring writes it as JSON, unless it is a {@code String}.
     *
     * <ul>
     *   <li>An {@link Update} of {@code follow} gets its position as the id, and the name {@code reset} or {@code next}. A browser sends the
     *       last id in the header {@code Last-Event-ID} when it connects again.
     *   <li>A comment comes at once and every five seconds, so that no proxy takes a quiet stream for dead. In WebFlux, the starter also
     *       sets the header that keeps nginx from buffering the events.
     *   <li>The stream completes with the values, and also if the node fails them, for instance when the application stops. A browser
     *       then connects again after a second. The failure of a query is passed on.
     * </ul>
     */
    public static <T> Flux<ServerSentEvent<T>> sse(Flux<T> values) {
        // Spring writes the JSON for each browser on the thread that emits, which must not be the node's signal thread.
        Flux<Optional<ServerSentEvent<T>>> events = values.publishOn(Schedulers.parallel(), 1)
                .map(value -> Optional.of(event(value)))
                .doOnError(RaftEvents::isOrderlyEnd, end -> LOG.debug("A stream of events ends: {}", end.getMessage()))
                .onErrorComplete(RaftEvents::isOrderlyEnd)
                .concatWithValues(Optional.empty());
        Flux<Optional<ServerSentEvent<T>>> heartbeats = Flux.interval(HEARTBEAT_INTERVAL)
                .onBackpressureDrop()
                .map(beat -> Optional.of(RaftEvents.<T>heartbeat().build()));
        // A longer queue would give a slow browser old values in place of the latest.
        return Flux.merge(1, events, heartbeats)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .startWith(Mono.just(
                        RaftEvents.<T>heartbeat().retry(RECONNECT_DELAY).build()))
                .transformDeferredContextual((all, context) -> {
                    context.<ServerHttpResponse>getOrEmpty(ServerHttpResponse.class)
                            .filter(response -> !response.isCommitted())
                            .ifPresent(response -> response.getHeaders().set("X-Accel-Buffering", "no"));
                    return all;
                });
    }

    /**
     * As {@link #sse(Flux)}, and also completes after ten seconds without a leader. An instance that is cut off from its group learns of no
     * change, so its browsers would show an old state without a word.
     *
     * @param leadership that of the node
     */
    public static <T> Flux<ServerSentEvent<T>> sse(Flux<T> values, Flux<Leadership> leadership) {
        Flux<Long> cutOff = leadership
                .map(now -> now.leaderId() != null)
                .distinctUntilChanged()
                .switchMap(hasLeader -> hasLeader ? Mono.empty() : Mono.delay(MAX_WITHOUT_LEADER));
        return sse(values).takeUntilOther(cutOff);
    }

    /** A rejection is the query's own, and would come again on every connection. */
    private static boolean isOrderlyEnd(Throwable error) {
        return (error instanceof RaftException && !(error instanceof RaftException.Rejected))
                || error instanceof GapException;
    }

    private static <T> ServerSentEvent.Builder<T> heartbeat() {
        return ServerSentEvent.<T>builder().comment("alive");
    }

    @SuppressWarnings("unchecked") // a String becomes a String
    private static <T> ServerSentEvent<T> event(T value) {
        if (value instanceof Update<?, ?> update) {
            return ServerSentEvent.builder(value)
                    .id(update.position().toString())
                    .event(update instanceof Update.Reset ? "reset" : "next")
                    .build();
        }
        return ServerSentEvent.builder(value instanceof String text ? (T) asData(text) : value)
                .build();
    }

    /** Spring writes a {@code String} as it is. A browser ends a line at a carriage return, so the rest could forge an event. */
    private static String asData(String text) {
        return CARRIAGE_RETURN.matcher(text).replaceAll("\n");
    }
}
