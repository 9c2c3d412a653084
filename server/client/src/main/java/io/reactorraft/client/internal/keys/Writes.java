package io.reactorraft.client.internal.keys;

import io.reactorraft.client.internal.calls.Call;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.coordination.internal.backend.EncodingQueue;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Marks each write, so that the servers apply it once however often it is sent. The mark is a number of a {@link Writer}.
 * A write keeps its mark through all its tries. Thread-safe.
 */
public final class Writes {
    private final Calls calls;
    private final Scheduler loop;
    private final EncodingQueue encoding = new EncodingQueue();

    /** The latest request for a writer. All writes share its answer. */
    private @Nullable Mono<Writer> opening;

    /** One write. Its tries follow one another, but it may be cancelled on any thread. */
    private final class Write {
        private final Document request;
        private @Nullable Mono<Writer> from;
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
                    .onErrorMap(Failure.ofType(Failure.WRITER_ENDED), ended -> writerEnded(call, ended));
        }

        private Mono<byte[]> marked(Connection connection) {
            if (isMarked()) {
                return Mono.fromSupplier(this::json);
            }
            Mono<Writer> now = opening(connection);
            return now.doOnError(error -> forget(now)).map(found -> {
                mark(now, found);
                return json();
            });
        }

        private synchronized boolean isMarked() {
            return marked;
        }

        private synchronized void mark(Mono<Writer> source, Writer numbering) {
            if (settled) { // cancelled meanwhile, so nobody would settle the number
                throw Failure.unreachable("the write was cancelled");
            }
            number = numbering.take();
            from = source;
            writer = numbering;
            marked = true;
            request.with("writer", numbering.id()).with("number", number);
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

        private synchronized @Nullable Mono<Writer> source() {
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

    EncodingQueue encoding() {
        return encoding;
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

    /** A server of release 0.8 answers "upgrade-needed" while a cluster with old data has yet to agree on numbered writes. */
    private synchronized Mono<Writer> opening(Connection connection) {
        if (opening == null) {
            opening = connection
                    .request("writer.open", new Document())
                    .map(opened -> new Writer(opened.number("writer"), opened.number("window")))
                    .onErrorMap(
                            Failure.ofType(Failure.UPGRADE_NEEDED),
                            early -> Failure.busy("the servers have not agreed on numbered writes yet"))
                    .cache();
        }
        return opening;
    }

    private synchronized void forget(@Nullable Mono<Writer> former) {
        if (Objects.equals(opening, former)) {
            opening = null;
        }
    }

    /** Lets the servers forget the writer. Never fails. */
    public Mono<Void> close() {
        return Mono.fromSupplier(this::latest)
                .flatMap(Function.identity())
                .flatMap(writer -> calls.atOnce(
                        Call.Effect.REPEATABLE,
                        (connection, call) ->
                                connection.request("writer.close", new Document().with("writer", writer.id()))))
                .onErrorComplete()
                .then();
    }

    private synchronized @Nullable Mono<Writer> latest() {
        return opening;
    }
}
