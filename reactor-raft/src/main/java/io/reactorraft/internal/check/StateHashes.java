package io.reactorraft.internal.check;

import io.reactorraft.Alarm;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.proto.Check;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the states of the state machines that implement {@link HashedState}. One check has every member hash its state, and a later
 * check carries the leader's hashes.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #hasWork}, {@link #addTo} and {@link #alarm}.
 */
final class StateHashes {
    private static final Logger LOG = LoggerFactory.getLogger(StateHashes.class);

    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** A replay meets a request for each minute of the log's history. It hashes for those among so many last entries. */
    static final long NEAR_THE_END = 8;

    private final NodeContext node;
    private final ReplicatedState state;
    private final Map<PartState, HashedState> hashed = new LinkedHashMap<>();
    private volatile @Nullable Asked asked;

    /** The hashes that no check has answered yet. */
    private volatile @Nullable Noted noted;

    private @Nullable Long hashedNanos;
    private long compared;
    private volatile @Nullable Alarm alarm;

    private record Asked(long index, long nanos) {}

    private record Noted(long index, long skippedIndex, Map<String, Long> byPart) {}

    StateHashes(NodeContext node, ReplicatedState state) {
        this.node = node;
        this.state = state;
        state.machines().all().forEach(part -> {
            HashedState machine = Wrapper.find(part.machine().state(), HashedState.class);
            if (machine != null) {
                hashed.put(part, machine);
            }
        });
    }

    boolean hasWork(AppliedView view, long lastCommand) {
        return unanswered(view) != null || isRequestDue(lastCommand);
    }

    /** Adds this leader's hashes to a check, or else a request for hashes if that is due. */
    void addTo(Check.Builder check, AppliedView view, long lastCommand) {
        Noted own = unanswered(view);
        if (own == null) {
            check.setAsksForHashes(isRequestDue(lastCommand));
        } else {
            check.setHashedIndex(own.index).putAllHashes(own.byPart);
        }
    }

    private @Nullable Noted unanswered(AppliedView view) {
        Noted own = noted;
        return own != null && own.skippedIndex == view.skippedIndex() ? own : null;
    }

    private boolean isRequestDue(long lastCommand) {
        Asked last = asked;
        return !hashed.isEmpty()
                && lastCommand > (last == null ? 0 : last.index)
                && (last == null || node.nanoTime() - last.nanos >= INTERVAL.toNanos());
    }

    void apply(Check check, long index, long doubtfulUpTo) {
        Noted own = noted;
        if (own != null && own.index == check.getHashedIndex()) {
            noted = null;
            if (own.skippedIndex == check.getSkippedIndex() && state.effects().undoneAt(own.index) == 0) {
                compare(own, check);
            }
        }
        if (check.getAsksForHashes()) {
            asked = new Asked(index, node.nanoTime());
            noted = index > doubtfulUpTo && isWorthHashing(index) ? hash(index) : null;
        }
    }

    private boolean isWorthHashing(long index) {
        Long last = hashedNanos;
        return last == null
                || node.nanoTime() - last >= INTERVAL.toNanos() / 2
                || node.services().log().view(node.groupId()).lastIndex() - index < NEAR_THE_END;
    }

    private @Nullable Noted hash(long index) {
        Map<String, Long> byPart = new TreeMap<>();
        hashed.forEach((part, machine) -> {
            int version = part.name().isEmpty()
                    ? state.runtime().rulesVersion()
                    : state.runtime().parts().getOrDefault(part.name(), 0);
            state.machines().calls().check();
            try {
                if (version > 0) { // else the group has not begun with the part
                    byPart.put(part.name(), machine.stateHash(version));
                }
            } catch (RuntimeException | AssertionError | StackOverflowError failed) { // it has changed nothing
                LOG.warn("{} cannot hash {}", node.settings().logPrefix(), part.description(), failed);
            }
        });
        hashedNanos = node.nanoTime();
        return byPart.isEmpty() ? null : new Noted(index, state.runtime().skippedIndex(), byPart);
    }

    private void compare(Noted own, Check check) {
        if (check.getLeaderId().equals(node.settings().id()) && own.byPart.equals(check.getHashesMap())) {
            return; // a member that agrees with itself has learned nothing
        }
        for (PartState part : hashed.keySet()) {
            Long here = own.byPart.get(part.name());
            Long ofLeader = check.getHashesMap().get(part.name());
            if (here == null || ofLeader == null) {
                continue;
            }
            compared++;
            if (!here.equals(ofLeader)) {
                raise(
                        "the hash of " + part.description() + " at index " + own.index + " is " + here
                                + " on this member, and was " + ofLeader + " on the leader " + check.getLeaderId()
                                + ". Either of the two may be wrong: compare what they read, and replace the member whose state is wrong");
                return;
            }
        }
        alarm = null;
    }

    long compared() {
        return compared;
    }

    private void raise(String message) {
        if (alarm == null) {
            LOG.error("{}: {}", node.settings().logPrefix(), message);
        }
        alarm = new Alarm(Alarm.Kind.STATE_DIFFERS, message);
    }

    /** It lasts until the hashes of another leader equal this member's. */
    @Nullable
    Alarm alarm() {
        return alarm;
    }
}
