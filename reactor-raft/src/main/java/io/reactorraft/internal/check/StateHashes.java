package io.reactorraft.internal.check;

import io.reactorraft.Alarm;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.internal.check.HashRound.Hash;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.proto.Check;
import io.reactorraft.spi.internal.BackgroundHash;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the states of the state machines that implement {@link HashedState} or {@link BackgroundHash}, or have a
 * {@link DefaultHash}. One check has every member hash its state, and a later check carries the leader's hashes.
 *
 * <p><b>Threads.</b> The apply thread calls {@link #apply}, and any thread the other methods. The {@link HashQueue} computes background hashes.
 */
final class StateHashes {
    private static final Logger LOG = LoggerFactory.getLogger(StateHashes.class);

    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** The leader waits so many times as long as a built-in state took to hash, so that hashing takes at most 1 % of one core. */
    private static final int PAUSE_PER_HASH_TIME = 100;

    /** A process that stood still during a hash must not end the comparisons. */
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);

    /** A replay meets a request for each minute of the log's history. It hashes for those among so many last entries. */
    static final long NEAR_THE_END = 8;

    private final NodeContext node;
    private final ReplicatedState state;
    private final Map<PartState, HashedState> hashed = new LinkedHashMap<>();
    private final Map<PartState, BackgroundHash> inBackground = new LinkedHashMap<>();
    private final HashQueue queue;
    private volatile @Nullable Asked asked;
    private volatile long intervalNanos = INTERVAL.toNanos();

    /** Requests and answers then wait for the checks of those commands, so a group that only sends heartbeats writes no more entries. */
    private volatile boolean expectsCommands;

    /** The latest request, until a check answers it. */
    private volatile @Nullable HashRound open;

    private @Nullable Long hashedNanos;

    // Guarded by this.
    private final Map<String, Alarm> alarmsByPart = new TreeMap<>();
    private long compared;

    private volatile @Nullable Alarm alarm;

    private record Asked(long index, long nanos) {}

    StateHashes(NodeContext node, ReplicatedState state) {
        this.node = node;
        this.state = state;
        this.queue = new HashQueue(node.threads().timers());
        state.machines().all().forEach(part -> {
            HashedState own = Wrapper.find(part.machine().state(), HashedState.class);
            BackgroundHash builtIn = Wrapper.find(part.machine().state(), BackgroundHash.class);
            BackgroundHash later =
                    builtIn != null ? builtIn : DefaultHash.of(part.machine().state());
            if (own != null) {
                hashed.put(part, own);
            } else if (later != null) {
                inBackground.put(part, later);
            }
        });
    }

    /** Whether the leader must append a check for the hashes alone. */
    boolean hasWork(AppliedView view, long lastCommand) {
        return !expectsCommands && (unanswered(view) != null || isRequestDue(lastCommand));
    }

    /** Adds this leader's hashes to a check, or else a request for hashes if that is due. */
    void addTo(Check.Builder check, AppliedView view, long lastCommand) {
        HashRound own = unanswered(view);
        if (own == null) {
            check.setAsksForHashes(isRequestDue(lastCommand));
        } else {
            check.setHashedIndex(own.index).putAllHashes(new TreeMap<>(own.byKey()));
        }
    }

    private @Nullable HashRound unanswered(AppliedView view) {
        HashRound own = open;
        return own != null
                        && own.skippedIndex == view.skippedIndex()
                        && !own.byKey().isEmpty()
                ? own
                : null;
    }

    /** A new request would replace the open one, so a hash that takes longer than the interval would never be compared. */
    private boolean isRequestDue(long lastCommand) {
        Asked last = asked;
        HashRound own = open;
        return !(hashed.isEmpty() && inBackground.isEmpty())
                && (own == null || !own.isHashing())
                && lastCommand > (last == null ? 0 : last.index)
                && (last == null || node.nanoTime() - last.nanos >= intervalNanos);
    }

    void apply(Check check, long index, long doubtfulUpTo) {
        expectsCommands = hashed.isEmpty() && inBackground.values().stream().allMatch(BackgroundHash::expectsCommands);
        HashRound own = open;
        if (own != null && own.index == check.getHashedIndex()) {
            open = null;
            if (own.skippedIndex == check.getSkippedIndex() && state.effects().undoneAt(own.index) == 0) {
                compare(own.answered(check), check);
            }
        }
        if (check.getAsksForHashes()) {
            asked = new Asked(index, node.nanoTime());
            open = index > doubtfulUpTo && isWorthHashing(index) ? beginRound(index) : null;
        }
    }

    private boolean isWorthHashing(long index) {
        Long last = hashedNanos;
        return last == null
                || node.nanoTime() - last >= INTERVAL.toNanos() / 2
                || node.services().log().view(node.groupId()).lastIndex() - index < NEAR_THE_END;
    }

    private HashRound beginRound(long index) {
        HashRound round = new HashRound(index, state.runtime().skippedIndex());
        List<Hash> hashes = new ArrayList<>();
        hashed.forEach((part, machine) -> {
            if (isBegun(part)) {
                add(hashes, part, () -> new Hash(part, part.name(), machine.stateHash(version(part))));
            }
        });
        List<Runnable> later = new ArrayList<>();
        inBackground.forEach((part, source) -> {
            if (isBegun(part)) {
                LongSupplier captured = source.captureHash();
                later.add(() -> add(hashes, part, () -> new Hash(part, key(part, source), paced(part, captured))));
            }
        });
        hashedNanos = node.nanoTime();
        if (later.isEmpty()) {
            round.hashed(hashes);
        } else {
            queue.offer(() -> finish(round, hashes, later));
        }
        return round;
    }

    /** Whether the group has begun with the part. Throws if the node has stopped, since the state machine is called next. */
    private boolean isBegun(PartState part) {
        state.machines().calls().check();
        return version(part) > 0;
    }

    private int version(PartState part) {
        return part.name().isEmpty()
                ? state.runtime().rulesVersion()
                : state.runtime().parts().getOrDefault(part.name(), 0);
    }

    /** A member of another shape looks for another key, so it compares nothing. Neither does a release that has no hash of the part. */
    private static String key(PartState part, BackgroundHash source) {
        return part.name() + '\0' + Long.toHexString(source.hashShape());
    }

    private long paced(PartState part, LongSupplier captured) {
        long began = node.nanoTime();
        long hash = captured.getAsLong();
        if (isBuiltIn(part)) {
            intervalNanos =
                    intervalAfter(Duration.ofNanos(node.nanoTime() - began)).toNanos();
        }
        return hash;
    }

    static Duration intervalAfter(Duration hashTime) {
        return Duration.ofNanos(
                Math.clamp(hashTime.toNanos() * PAUSE_PER_HASH_TIME, INTERVAL.toNanos(), MAX_INTERVAL.toNanos()));
    }

    private static boolean isBuiltIn(PartState part) {
        return Wrapper.find(part.machine().state(), BuiltInMachine.class) != null;
    }

    private void add(List<Hash> hashes, PartState part, Supplier<Hash> hash) {
        try {
            hashes.add(hash.get());
        } catch (RuntimeException | AssertionError | StackOverflowError failed) { // it has changed nothing
            LOG.warn("{} cannot hash {}", node.settings().logPrefix(), part.description(), failed);
        }
    }

    /** On the thread of the queue. */
    private void finish(HashRound round, List<Hash> hashes, List<Runnable> later) {
        try {
            later.forEach(state.machines().calls()::run);
        } finally {
            compare(hashes, round.hashed(hashes));
            node.loop().wake(); // a sleeping node needs a tick to append its check, or to show the alarm
        }
    }

    /** Does nothing until both sides are there. */
    private synchronized void compare(@Nullable List<Hash> own, @Nullable Check check) {
        if (own == null || check == null) {
            return;
        }
        boolean isOwnCheck = check.getLeaderId().equals(node.settings().id());
        for (Hash here : own) {
            Long ofLeader = check.getHashesMap().get(here.key());
            // A member that agrees with itself has learned nothing.
            if (ofLeader == null || (isOwnCheck && ofLeader == here.value())) {
                continue;
            }
            compared++;
            if (ofLeader == here.value()) {
                alarmsByPart.remove(here.part().name());
            } else {
                raise(here, ofLeader, check);
            }
        }
        alarm = alarmsByPart.values().stream().findFirst().orElse(null);
    }

    synchronized long compared() {
        return compared;
    }

    private void raise(Hash here, long ofLeader, Check check) {
        String advice = isBuiltIn(here.part())
                ? "The likely causes are a bug in Reactor Raft, or faulty hardware. Either of the two may be wrong: keep a copy"
                        + " of their data directories,"
                : "The likely causes are that apply() reads a clock, draws a random number or changes the state in"
                        + " place, or that a member began from a snapshot that lacks a part of the state. Either of the two may"
                        + " be wrong: fix the cause,";
        String message = "the hash of " + here.part().description() + " at index " + check.getHashedIndex() + " is "
                + here.value() + " on this member, and was " + ofLeader + " on the leader " + check.getLeaderId() + ". "
                + advice + " compare what they read, and replace the member whose state is wrong";
        if (alarmsByPart.put(here.part().name(), new Alarm(Alarm.Kind.STATE_DIFFERS, message)) == null) {
            LOG.error("{}: {}", node.settings().logPrefix(), message);
        }
    }

    /** It lasts until another leader's hash of the same state machine equals this member's. */
    @Nullable
    Alarm alarm() {
        return alarm;
    }
}
