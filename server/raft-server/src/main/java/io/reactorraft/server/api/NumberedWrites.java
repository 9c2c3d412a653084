package io.reactorraft.server.api;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Writers, whose numbered changes are made once however often they are sent, and to whichever member. */
public final class NumberedWrites {

    /** Every reader of JSON keeps a lower number exact. */
    private static final long ID_BOUND = 1L << 53;

    private static final SecureRandom RANDOM = new SecureRandom();

    private NumberedWrites() {}

    /** Answers the id of a new writer, which only this caller may use. The member knows the writer by then, so its writes need no read. */
    public static Mono<Long> open(Replica replica, long caller, Duration timeout) {
        return Mono.fromSupplier(() -> RANDOM.nextLong(1, ID_BOUND))
                .subscribeOn(RaftSchedulers.blocking()) // it reads a device
                .flatMap(writer -> propose(replica, Commands.openWriter(writer, caller), timeout)
                        .then(opener(replica, writer, timeout))
                        .thenReturn(writer));
    }

    /**
     * Makes a numbered write, or closes a writer.
     *
     * @param check is given the id of the writer's opener, and throws if the caller may not use the writer
     */
    public static Mono<Result> change(Replica replica, Command command, LongConsumer check, Duration timeout) {
        long writer = command.hasNumbered() ? command.getNumbered().getWriter() : command.getCloseWriter();
        return opener(replica, writer, timeout).flatMap(opener -> {
            check.accept(opener);
            return propose(replica, command, timeout);
        });
    }

    /**
     * Closes the caller's least recently used writers while the caller exceeds its share, so that the store need not end those of others. A
     * refusal would not do: a client that crashes leaves its writer open, so the caller would be locked out for good.
     */
    public static Mono<Void> keepShare(Replica replica, long caller, Duration timeout) {
        return Mono.defer(() -> replica.store().exceedsShareOfWriters(caller)
                ? read(replica, () -> replica.store().surplusWriterOf(caller), timeout)
                        .filter(writer -> writer != 0)
                        .flatMap(writer -> propose(replica, Commands.closeWriter(writer), timeout))
                        .flatMap(_ -> keepShare(replica, caller, timeout))
                : Mono.empty());
    }

    /** The opener never changes, so this may precede a change. It is 0 for a writer that has ended, whose writes the store refuses. */
    private static Mono<Long> opener(Replica replica, long writer, Duration timeout) {
        Supplier<Long> current =
                () -> Objects.requireNonNullElse(replica.store().openerOf(writer), 0L);
        return Mono.defer(() -> Mono.justOrEmpty(replica.store().openerOf(writer)))
                .switchIfEmpty(read(replica, current, timeout)); // this member may lag
    }

    private static Mono<Long> read(Replica replica, Supplier<Long> query, Duration timeout) {
        return Mono.defer(() -> LockAnswers.within(
                        timeout, replica.node().read(Consistency.LINEARIZABLE, query), "the read of the writer"))
                .onErrorMap(error -> Problems.of(error, false));
    }

    /** As {@link Operations#change}, once all members know writers. */
    private static Mono<Result> propose(Replica replica, Command command, Duration timeout) {
        return replica.requireClientCommands("numbered writes", timeout)
                .then(Operations.change(replica, command, timeout));
    }

    static Problem refusal(Result.Outcome outcome) {
        return switch (outcome) {
            case WRITER_ENDED ->
                Problem.at(
                        ProblemType.WRITER_ENDED,
                        "writer",
                        "the writer has ended, so nothing was changed now: open another writer. If this number was sent"
                                + " before, look first whether that change was made");
            case NUMBER_REUSED ->
                Problem.at(
                        ProblemType.REFUSED,
                        "number",
                        "the number was used for another change: take a new one for each");
            case NUMBER_SETTLED ->
                Problem.unknownAt(
                        ProblemType.REFUSED,
                        "number",
                        "the writer has settled this number, so its result is forgotten");
            case NUMBER_AHEAD ->
                Problem.at(
                        ProblemType.REFUSED,
                        "number",
                        "a number is at most " + Commands.WRITER_WINDOW + " above settled: wait for earlier answers");
            default -> throw new AssertionError(outcome);
        };
    }
}
