package io.reactorraft.server.api;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * The objects that the routes work with: a node, the store that it replicates, and the locks beside it.
 *
 * @param store whatever does not say that any thread may ask it is asked through {@link RaftNode#read}
 */
public record Replica(
        RaftNode<Command, Result> node,
        KeyValueStore store,
        Watches watches,
        ClientSessions sessions,
        String clusterId) {

    /** The name of the part that holds sessions and locks. Its version also decides which commands the store accepts. */
    public static final String PART = "coordination";

    /** A lock of ShedLock takes less. */
    private static final long SMALL_ENTRY_BYTES = 1 << 10;

    /** Whether the store has no room for a small entry. Any thread. */
    public boolean isStoreFull() {
        return store.bytes() + SMALL_ENTRY_BYTES > store.settings().getQuotaBytes();
    }

    /** How many sessions the group takes under its present rules. Any thread. */
    public int maxSessions() {
        return sessions.lists().maxSessions(rulesVersion());
    }

    /** Whether the node raises this alarm now. Any thread. */
    public boolean raises(Alarm.Kind kind) {
        return node.status().alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    /**
     * Completes if all members know the commands of the Java client, which came with version 2 of the coordination.
     *
     * @param what the feature that the client has asked for, in the plural
     */
    public Mono<Void> requireClientCommands(String what, Duration timeout) {
        if (rulesVersion() >= 2) {
            return Mono.empty();
        }
        return LockAnswers.within(timeout, node.readIndex(Consistency.LINEARIZABLE), "the read") // this member may lag
                .onErrorMap(error -> Problems.of(error, false))
                .map(index -> node.status())
                .doOnNext(now -> requireSecondVersion(part(now), what))
                .then();
    }

    private static void requireSecondVersion(RaftStatus.Part part, String what) {
        if (part.version() < 2) {
            throw Problem.notReady(
                    part.heldUpBy().isEmpty()
                            ? "the members are about to agree on " + what
                            : what + " wait for these members, which have not answered yet: "
                                    + String.join(", ", part.heldUpBy()));
        }
    }

    /** Completes once all members know transactions, lifetimes and compaction. */
    Mono<Void> requireTransactions(Duration timeout) {
        if (rulesVersion() >= 5) {
            return Mono.empty();
        }
        String what = "transactions, keys that end by themselves and compaction";
        String late = "the members have not agreed on transactions within the request timeout";
        return requireClientCommands(what, timeout)
                // A cluster that has just started gets more time.
                .onErrorComplete(error -> error instanceof Problem problem && problem.type() == ProblemType.NOT_READY)
                .then(sessions.agreeOnTransactions())
                // This times out before the request does, so the caller learns that nothing was changed.
                .timeout(timeout.multipliedBy(9).dividedBy(10), Mono.error(() -> Problem.notReady(late)))
                .onErrorMap(Problems::ofClosedGate);
    }

    /** Returns the version of the coordination, as far as this member has applied the log. */
    int rulesVersion() {
        return part(node.status()).version();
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
