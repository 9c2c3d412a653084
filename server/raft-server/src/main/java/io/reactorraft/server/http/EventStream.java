package io.reactorraft.server.http;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.store.Watches;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Server-sent events: 200 at once, then one write for each element of the source, which may be a batch of events.
 *
 * <p>The socket paces the source. The next element is asked for once the last one is with the system, so a client that
 * reads slowly holds one element of ours, and the source decides what it sees next. One that takes nothing for {@link
 * #TIMEOUT} loses its connection.
 *
 * @param text writes an event down, as {@link #event} does. Runs on the event loop of the connection, so that no client waits
 *     for the events of others
 */
record EventStream<T>(Flux<T> events, Function<T, ByteString> text, Settings settings) implements Reply {

    /**
     * The settings that all streams share.
     *
     * @param keepAlive how often a comment shows that a stream lives
     * @param ending completes when the server stops
     */
    record Settings(Duration keepAlive, Publisher<?> ending) {}

    /** Longer than some missed comments, and not for ever: each stream holds a file handle. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A full batch of small changes fits one write. */
    private static final int MAX_WRITE_BYTES = 64 << 10;

    private static final ByteString OPENING = ByteString.copyFromUtf8("retry: 1000\n\n");
    private static final ByteString COMMENT = ByteString.copyFromUtf8(":\n\n");
    private static final ByteString DATA = ByteString.copyFromUtf8("data: ");
    private static final ByteString END = ByteString.copyFromUtf8("\n\n");

    /** An event of one line of data. */
    static ByteString event(byte[] line) {
        return DATA.concat(ByteString.copyFrom(line)).concat(END);
    }

    @Override
    public Mono<Void> writeTo(HttpServerResponse response, boolean headersOnly) {
        response.status(200);
        response.header(HttpHeaderNames.CONTENT_TYPE, "text/event-stream");
        response.header(
                HttpHeaderNames.CACHE_CONTROL,
                "no-store, no-transform"); // or a proxy that compresses holds events back
        response.header("X-Content-Type-Options", "nosniff");
        response.header("X-Accel-Buffering", "no");
        if (headersOnly) {
            return response.send().then();
        }
        return response.sendHeaders()
                .then()
                .then(Mono.defer(() -> write(response, OPENING)))
                .then(Mono.defer(() -> writeEvents(response)))
                .takeUntilOther(settings.ending());
    }

    /** With comments between the events, until the events end. */
    private Mono<Void> writeEvents(HttpServerResponse response) {
        Scheduler loop = eventLoop(response);
        Sinks.Empty<Void> over = Sinks.empty();
        AtomicBoolean isInEvent = new AtomicBoolean();
        // On the loop, like the slices of an event, so that nothing gets between two slices.
        Function<ByteString, Mono<Void>> betweenEvents =
                frame -> Mono.defer(() -> isInEvent.get() ? Mono.<Void>empty() : write(response, frame))
                        .subscribeOn(loop);
        Mono<Void> written = events.concatMap(
                        event -> Mono.fromSupplier(() -> text.apply(event))
                                .subscribeOn(loop)
                                .flatMap(frame -> writeEvent(response, frame, isInEvent)),
                        0)
                .then()
                .onErrorResume(EventStream::isStale, why -> betweenEvents.apply(noLeader((Problem) why)))
                .doFinally(signal -> over.tryEmitEmpty());
        Mono<Void> comments = Flux.interval(settings.keepAlive())
                .onBackpressureDrop()
                .concatMap(tick -> betweenEvents.apply(COMMENT), 0)
                .takeUntilOther(over.asMono())
                .then();
        return Mono.when(written, comments);
    }

    /** Netty copies what it is given. So a large event goes in slices, and a client that does not read retains only one slice. */
    private static Mono<Void> writeEvent(HttpServerResponse response, ByteString frame, AtomicBoolean isInEvent) {
        if (frame.size() <= MAX_WRITE_BYTES) {
            return write(response, frame);
        }
        isInEvent.set(true);
        return Flux.range(0, Math.ceilDiv(frame.size(), Watches.SLICE_BYTES))
                .map(slice -> slice * Watches.SLICE_BYTES)
                .concatMap(
                        from -> write(
                                response, frame.substring(from, Math.min(frame.size(), from + Watches.SLICE_BYTES))),
                        0)
                .doOnComplete(() -> isInEvent.set(false))
                .then();
    }

    private static boolean isStale(Throwable error) {
        return error instanceof Problem problem && problem.type() == ProblemType.NO_LEADER;
    }

    /** The last event of a stream that is not current. */
    private static ByteString noLeader(Problem why) {
        return ByteString.copyFromUtf8("event: no-leader\n").concat(event(Json.bytes(why.document())));
    }

    private static Scheduler eventLoop(HttpServerResponse response) {
        AtomicReference<@Nullable Scheduler> loop = new AtomicReference<>();
        response.withConnection(connection ->
                loop.set(Schedulers.fromExecutor(connection.channel().eventLoop())));
        return Objects.requireNonNull(loop.get());
    }

    private static Mono<Void> write(HttpServerResponse response, ByteString frame) {
        // As a part of HTTP: plain bytes would be taken for a whole body.
        return response.sendObject(new DefaultHttpContent(Unpooled.wrappedBuffer(frame.asReadOnlyByteBuffer())))
                .then()
                .timeout(TIMEOUT);
    }
}
