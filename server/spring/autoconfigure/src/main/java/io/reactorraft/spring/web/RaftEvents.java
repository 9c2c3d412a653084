package io.reactorraft.spring.web;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.spring.boot.internal.web.EventStreams;
import io.reactorraft.spring.boot.internal.web.IncompatibleData;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Update;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Converts a node's stream to server-sent events that work through proxies and resume after restarts. For example:
 *
 * <pre>{@code
 * @GetMapping("/seats")
 * Flux<ServerSentEvent<Hall>> seats() {
 *     return RaftEvents.sse(node.watch(hall::state), node.leadership());
 * }
 * }</pre>
 *
 * <p>The data is serialized by the JSON mapper of your web layer, so a sealed type inside it needs
 * {@code JsonTypeInfo}. If Spring Boot has not built that mapper, add the bean {@code raftRowsModule} to it, or the rows of tables
 * lose their subtypes. The {@code type} field of a {@code next} event contains the simple name of the command's class.
 * If a handler takes the {@code Last-Event-ID} header as a {@code Position} and the header is not valid, Spring
 * responds with 400.
 *
 * <p>The event stream fails if its source fails with {@code Rejected}, because the query would be rejected again after
 * every reconnect. The stream commits its status immediately, so it completes normally after any other
 * {@code RaftException} or a {@code GapException}. During a shutdown, it completes before the web server stops, also
 * for the groups of a {@code RaftHost}. The node's own streams fail that early only if the starter has created the
 * node, and not with a {@code RaftNode} bean of your own or with {@code AutoConfigureTestRaft}.
 */
public final class RaftEvents {
    /** Shorter than the idle timeout of any usual proxy. */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /** Several elections fit into this time. */
    static final Duration MAX_WITHOUT_LEADER = Duration.ofSeconds(10);

    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);

    /** Only a repair or another release helps, and each attempt lists the rows again. */
    private static final Duration RECONNECT_DELAY_AFTER_PROBLEM = Duration.ofSeconds(10);

    private static final Pattern CARRIAGE_RETURN = Pattern.compile("\r\n?");

    /** The attribute of a request in which MVC keeps its application context. */
    private static final String MVC_CONTEXT = "org.springframework.web.servlet.DispatcherServlet.CONTEXT";

    /** An application that disables the node may lack the coordination library. */
    private static final boolean HAS_TABLES =
            ClassUtils.isPresent("io.reactorraft.coordination.table.TableChange", RaftEvents.class.getClassLoader());

    private static final Logger LOG = LoggerFactory.getLogger(RaftEvents.class);

    private RaftEvents() {}

    /**
     * Emits each value as the data of an event. Spring writes the value as JSON, unless it is a {@code String}.
     *
     * <ul>
     *   <li>For an {@link Update} from {@code follow}, the event id is the log position, and the event name is
     *       {@code reset} or {@code next}. A browser sends the last id in the {@code Last-Event-ID} header when it
     *       reconnects.
     *   <li>For a {@link TableChange}, the event id is its id, if it has one. The event has no name, so a browser gets it in
     *       {@code onmessage}. A {@code long} in its key is written as a string if a JavaScript number cannot hold it.
     *   <li>After a {@link ShapeException}, the last event has the name {@code problem}, and a problem document as its data. A browser
     *       then reconnects after ten seconds.
     *   <li>A comment is sent immediately and then every five seconds, so that proxies do not close an idle stream. In
     *       WebFlux, the starter also sets the headers that stop proxies from buffering or compressing the events.
     *   <li>The stream completes when {@code values} completes or is failed by the node, and before the web server
     *       stops. A browser then reconnects after one second. An exception from a query is propagated.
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
                .onErrorResume(error -> HAS_TABLES && error instanceof ShapeException, RaftEvents::problem)
                .startWith(Mono.just(
                        RaftEvents.<T>heartbeat().retry(RECONNECT_DELAY).build()))
                .transformDeferredContextual((all, context) -> {
                    context.<ServerHttpResponse>getOrEmpty(ServerHttpResponse.class)
                            .filter(response -> !response.isCommitted())
                            .ifPresent(response -> preventBuffering(response.getHeaders()));
                    return all.takeUntilOther(shutdown(context));
                });
    }

    /** A proxy that compresses the response holds the events back, and so does nginx by default. */
    private static void preventBuffering(HttpHeaders headers) {
        // Spring Security adds its own rules against caching only if there are none.
        headers.setCacheControl(Objects.requireNonNullElse(headers.getCacheControl(), "no-store") + ", no-transform");
        headers.set("X-Accel-Buffering", "no");
    }

    /** Completes before the web server stops. MVC subscribes on the thread of the request. */
    private static Mono<Void> shutdown(ContextView context) {
        EventStreams streams = context.getOrDefault(EventStreams.class, null);
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        if (streams == null
                && request != null
                && request.getAttribute(MVC_CONTEXT, RequestAttributes.SCOPE_REQUEST) instanceof BeanFactory beans) {
            streams = beans.getBeanProvider(EventStreams.class).getIfUnique();
        }
        return streams == null ? Mono.never() : streams.ended();
    }

    /**
     * Like {@link #sse(Flux)}, but also completes after ten seconds without a leader. An instance that is disconnected
     * from its group receives no changes, so its browsers would otherwise silently show stale state.
     *
     * @param leadership the node's leadership stream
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

    /** After an aborted connection, a page would show the rows so far as if they were all. An error could overtake this event. */
    @SuppressWarnings("unchecked") // Spring writes a String as it is, whatever the declared type
    private static <T> Mono<ServerSentEvent<T>> problem(Throwable unfit) {
        LOG.error("A stream of events ends, because this release does not fit the stored data: {}", unfit.getMessage());
        return Mono.just(ServerSentEvent.builder((T) IncompatibleData.JSON)
                .event("problem")
                .retry(RECONNECT_DELAY_AFTER_PROBLEM)
                .build());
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
        if (HAS_TABLES && value instanceof TableChange<?, ?> change && change.id() != null) {
            return ServerSentEvent.builder(value).id(change.id()).build();
        }
        return ServerSentEvent.builder(value instanceof String text ? (T) asData(text) : value)
                .build();
    }

    /** Spring writes a {@code String} as it is. A browser ends a line at a carriage return, so the rest could forge an event. */
    private static String asData(String text) {
        return CARRIAGE_RETURN.matcher(text).replaceAll("\n");
    }
}
