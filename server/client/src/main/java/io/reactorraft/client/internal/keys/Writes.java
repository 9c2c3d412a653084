package io.reactorraft.client.internal.keys;

import io.reactorraft.client.internal.calls.Call;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.calls.Entropy;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Marks each write, so that the servers apply it once however often it is sent. The mark is a number of a {@link Writer}. While a server of
 * an earlier release is a member, the mark is an idempotency key. A write keeps its mark through all its tries. Thread-safe.
 */
public final class Writes {
    /** So long after the servers could not open a writer, the client asks again. */
    public static final Duration ASK_AGAIN = Duration.ofSeconds(10);

    private final Calls calls;
    private final Scheduler loop;
    private @Nullable Opening opening;

    /**
     * The latest request for a writer. All writes share its answer.
     *
     * @param writer empty: the servers need an upgrade
     */
    private record Opening(Mono<Optional<Writer>> writer, long askedNanos) {}

    /** One write. Its tries follow one another, but it may be cancelled on any thread. */
    private final class Write {
        private final Document request;
        private @Nullable Opening from;
        private @Nullable Writer writer;
        private long number;
        private boolean marked;
        private boolean settled;

        Write(Document request) {
            this.request = request;
        }

        Mono<Document> send(String route, Connection connection, Call call) {
            return marked(connection)
                    .flatMap(json -> call.sending(connection.request(route, json)))
                    .map(Document::parse)
                    .as(answer -> Failure.ifRouteIsMissing(answer, route, connection.address()))
                    .onErrorMap(Failure.ofType(Failure.WRITER_ENDED), ended -> writerEnded(call, ended));
        }

        private Mono<byte[]> marked(Connection connection) {
            if (isMarked()) {
                return Mono.fromSupplier(this::json);
            }
            Opening now = opening(connection);
            return now.writer.doOnError(error -> forget(now)).map(found -> {
                if (found.isEmpty() && loop.now(TimeUnit.NANOSECONDS) - now.askedNanos >= ASK_AGAIN.toNanos()) {
                    forget(now);
                }
                mark(now, found.orElse(null));
                return json();
            });
        }

        private synchronized boolean isMarked() {
            return marked;
        }

        private synchronized void mark(Opening source, @Nullable Writer numbering) {
            if (settled) { // cancelled meanwhile, so nobody would settle the number
                throw Failure.unreachable("the write was cancelled");
            }
            number = numbering == null ? 0 : numbering.take();
            from = source;
            writer = numbering;
            marked = true;
            request.with("idempotencyKey", numbering == null ? idempotencyKey() : null)
                    .with("writer", numbering == null ? null : numbering.id())
                    .with("number", numbering == null ? null : number);
        }

        private synchronized byte[] json() {
            return request.with("settled", writer == null ? null : Math.min(writer.settled(), number - 1))
                    .toJson();
        }

        /** Another writer would apply the write again, unless no try can have been applied. */
        private Throwable writerEnded(Call call, Throwable ended) {
            forget(source());
            if (call.mayHaveTakenEffect()) {
                return ended;
            }
            unmark();
            return Failure.busy("the servers have forgotten this client's writer");
        }

        private synchronized @Nullable Opening source() {
            return from;
        }

        private synchronized void unmark() {
            marked = false;
        }

        synchronized void settle() {
            settled = true;
            if (writer != null) {
                writer.settle(number);
            }
        }
    }

    public Writes(Calls calls, Scheduler loop) {
        this.calls = calls;
        this.loop = loop;
    }

    Calls calls() {
        return calls;
    }

    Scheduler loop() {
        return loop;
    }

    /**
     * Sends the write until it is answered.
     *
     * @param request makes a new document for each subscription
     * @param reading turns the answer of a try, or a failure that is an answer, into the result
     */
    <T> Mono<T> send(String route, int bytes, Supplier<Document> request, Function<Mono<Document>, Mono<T>> reading) {
        return Mono.using(
                () -> new Write(request.get()),
                write -> calls.inTurn(
                        Call.Effect.REPEATABLE,
                        bytes,
                        (connection, call) -> reading.apply(write.send(route, connection, call))),
                Write::settle);
    }

    private synchronized Opening opening(Connection connection) {
        if (opening == null) {
            Mono<Optional<Writer>> writer = connection
                    .request("writer.open", new Document())
                    .map(opened -> Optional.of(new Writer(opened.number("writer"), opened.number("window"))))
                    .onErrorReturn(
                            Failure.ofType(Failure.NOT_FOUND).or(Failure.ofType(Failure.UPGRADE_NEEDED)),
                            Optional.empty())
                    .cache();
            opening = new Opening(writer, loop.now(TimeUnit.NANOSECONDS));
        }
        return opening;
    }

    private synchronized void forget(@Nullable Opening former) {
        if (Objects.equals(opening, former)) {
            opening = null;
        }
    }

    /** Lets the servers forget the writer. Never fails. */
    public Mono<Void> close() {
        return Mono.fromSupplier(this::latest)
                .flatMap(Opening::writer)
                .flatMap(Mono::justOrEmpty)
                .flatMap(writer -> calls.atOnce(
                        Call.Effect.REPEATABLE,
                        (connection, call) ->
                                connection.request("writer.close", new Document().with("writer", writer.id()))))
                .onErrorComplete()
                .then();
    }

    private synchronized @Nullable Opening latest() {
        return opening;
    }

    /** A UUID of version 7 has its time, so the servers refuse a copy that comes after they have forgotten the key. */
    private static String idempotencyKey() {
        byte[] random = Entropy.bytes(2 * Long.BYTES);
        ByteBuffer bits = ByteBuffer.wrap(random);
        long high = System.currentTimeMillis() << 16 | 7 << 12 | (bits.getLong() & 0xFFF);
        long low = bits.getLong() >>> 2 | Long.MIN_VALUE;
        return new UUID(high, low).toString();
    }
}
