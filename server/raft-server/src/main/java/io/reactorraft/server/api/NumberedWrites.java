package io.reactorraft.server.api;

import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.security.SecureRandom;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Writers, whose numbered changes are made once however often they are sent, and to whichever member. */
public final class NumberedWrites {

    /** Every reader of JSON keeps a lower number exact. */
    private static final long ID_BOUND = 1L << 53;

    private static final SecureRandom RANDOM = new SecureRandom();

    private NumberedWrites() {}

    /** Answers the id of a new writer. No route lists the ids, so a client cannot use or end another's writer. */
    public static Mono<Long> open(Replica replica, Duration timeout) {
        return Mono.fromSupplier(() -> RANDOM.nextLong(1, ID_BOUND))
                .subscribeOn(RaftSchedulers.blocking()) // it reads a device
                .flatMap(writer ->
                        change(replica, Commands.openWriter(writer), timeout).thenReturn(writer));
    }

    /** As {@link Operations#change}, once all members know writers. */
    public static Mono<Result> change(Replica replica, Command command, Duration timeout) {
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
