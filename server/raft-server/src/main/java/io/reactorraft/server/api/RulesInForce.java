package io.reactorraft.server.api;

import io.reactorraft.Consistency;
import io.reactorraft.RaftStatus;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Keeps the commands of the Java client out of the log while a member of an earlier release would halt at them.
 *
 * <p>Those commands came with version 2 of the coordination. The leader begins that version once all members know it, and the version
 * never falls. So the store needs no version of its own.
 */
public final class RulesInForce {

    /** The name of the part that holds sessions and locks. */
    public static final String PART = "coordination";

    private static final int SERVES_CLIENTS = 2;

    private RulesInForce() {}

    /**
     * Completes if all members know the commands of the Java client.
     *
     * @param what the client has asked for, in the plural
     */
    public static Mono<Void> require(Replica replica, String what, Duration timeout) {
        if (version(replica) >= SERVES_CLIENTS) {
            return Mono.empty();
        }
        Mono<Long> caughtUp = replica.node().readIndex(Consistency.LINEARIZABLE); // this member may lag
        return LockAnswers.within(timeout, caughtUp, "the read")
                .onErrorMap(error -> Problems.of(error, false))
                .doOnNext(index -> refuseEarlier(part(replica), what))
                .then();
    }

    /** The version of the coordination that the group follows, as far as this member has applied. */
    static int version(Replica replica) {
        return part(replica).version();
    }

    private static void refuseEarlier(RaftStatus.Part part, String what) {
        if (part.version() >= SERVES_CLIENTS) {
            return;
        }
        throw part.heldUpBy().isEmpty()
                ? Problem.notReady("the members are about to agree on " + what)
                : Problem.of(
                        ProblemType.UPGRADE_NEEDED,
                        what + " need this release of raft-server on all members. These members run an earlier release,"
                                + " or cannot be reached: " + String.join(", ", part.heldUpBy()));
    }

    private static RaftStatus.Part part(Replica replica) {
        for (RaftStatus.Part part : replica.node().status().parts()) {
            if (part.name().equals(PART)) {
                return part;
            }
        }
        return new RaftStatus.Part(PART, 0, List.of());
    }
}
