package io.reactorraft.server.api;

import io.reactorraft.Consistency;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Keeps commands out of the log while a member of an earlier release would halt at them.
 *
 * <p>The commands of the Java client came with version 2 of the coordination, and transactions with version 5. The leader begins a
 * version once all members know it, and the version never falls. So the store needs no version of its own.
 */
public final class RulesInForce {

    /** The name of the part that holds sessions and locks. */
    public static final String PART = "coordination";

    private static final int SERVES_CLIENTS = 2;
    private static final int HAS_TRANSACTIONS = 5;

    private RulesInForce() {}

    /**
     * Completes if all members know the commands of the Java client.
     *
     * @param what the client has asked for, in the plural
     * @param ifUntold the problem while a member has not told its release, as in a cluster that is starting. The client waits at {@link
     *     ProblemType#NOT_READY}, and does without the commands at {@link ProblemType#UPGRADE_NEEDED}
     */
    public static Mono<Void> require(Replica replica, String what, ProblemType ifUntold, Duration timeout) {
        if (version(replica) >= SERVES_CLIENTS) {
            return Mono.empty();
        }
        Mono<Long> caughtUp = replica.node().readIndex(Consistency.LINEARIZABLE); // this member may lag
        return LockAnswers.within(timeout, caughtUp, "the read")
                .onErrorMap(error -> Problems.of(error, false))
                .doOnNext(index -> refuseEarlier(replica.node().status(), what, ifUntold))
                .then();
    }

    /** Completes once all members know transactions, lifetimes and compaction. The first call that completes closes the way back to 0.5. */
    static Mono<Void> requireTransactions(Replica replica, Duration timeout) {
        return Mono.defer(() -> version(replica) >= HAS_TRANSACTIONS
                ? Mono.empty()
                : require(
                                replica,
                                "transactions, keys that end by themselves and compaction",
                                ProblemType.NOT_READY,
                                timeout)
                        // A cluster that has just started gets a moment more.
                        .onErrorComplete(
                                error -> error instanceof Problem problem && problem.type() == ProblemType.NOT_READY)
                        .then(replica.sessions().agreeOnTransactions())
                        // It gives up before the request does, because the caller may then be told that nothing was
                        // changed.
                        .timeout(
                                timeout.multipliedBy(9).dividedBy(10),
                                Mono.error(() -> Problem.notReady(
                                        "the members have not agreed on transactions within the request timeout")))
                        .onErrorMap(
                                RaftException.Rejected.class,
                                earlier -> Problem.of(ProblemType.UPGRADE_NEEDED, String.valueOf(earlier.getMessage())))
                        .onErrorMap(
                                error -> error instanceof RaftException.Overloaded busy && !busy.isDiskFull(),
                                silent -> Problem.notReady(String.valueOf(silent.getMessage()))));
    }

    /** The version of the coordination that the group follows, as far as this member has applied. */
    static int version(Replica replica) {
        return part(replica.node().status()).version();
    }

    private static void refuseEarlier(RaftStatus status, String what, ProblemType ifUntold) {
        RaftStatus.Part part = part(status);
        if (part.version() >= SERVES_CLIENTS) {
            return;
        }
        if (part.heldUpBy().isEmpty()) {
            throw Problem.notReady("the members are about to agree on " + what);
        }
        String need = what + " need this release of raft-server on all members. These members ";
        List<String> earlier = status.peers().stream()
                .filter(RulesInForce::hasAnswered)
                .map(peer -> peer.member().id())
                .filter(part.heldUpBy()::contains)
                .toList();
        throw earlier.isEmpty()
                ? Problem.of(ifUntold, need + "have not answered yet: " + String.join(", ", part.heldUpBy()))
                : Problem.of(
                        ProblemType.UPGRADE_NEEDED, need + "run an earlier release: " + String.join(", ", earlier));
    }

    private static boolean hasAnswered(Peer peer) {
        return peer.standing() != null
                && peer.contact() != null
                && peer.contact().reachable();
    }

    private static RaftStatus.Part part(RaftStatus status) {
        for (RaftStatus.Part part : status.parts()) {
            if (part.name().equals(PART)) {
                return part;
            }
        }
        return new RaftStatus.Part(PART, 0, List.of());
    }
}
