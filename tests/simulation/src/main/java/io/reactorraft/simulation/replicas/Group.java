package io.reactorraft.simulation.replicas;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.proto.Entry;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** The members of one run, with settings that its seed decides. Time passes only in {@link #pass} and {@link #await}. */
final class Group {
    private static final long LOOK_MILLIS = 50;

    private final SimulatedWorld world;
    private final CommittedLog log = new CommittedLog();
    private final Oracle oracle;
    private final List<Member> founders = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final RaftConfig config;
    private final Ledger.WhenEmpty whenEmpty;
    private final Map<Goal, Long> reached = new HashMap<>();
    private final boolean isOnDisk;
    private final boolean hasSlowLedgers;
    private final StoreTraps traps;
    private final boolean raisesVersions;
    private long blankUpTo;
    private long forcedAfter;
    private LongConsumer onSkip = index -> {};
    private Runnable onStep = () -> {};

    Group(SimulatedWorld world, Mode mode) {
        this.world = world;
        this.isOnDisk = mode == Mode.ON_DISK;
        this.oracle = new Oracle(world, log);
        RaftConfig drawn = RaftConfig.defaults()
                .withHeartbeatInterval(Duration.ofMillis(200)) // an idle group costs half as many events
                .withSnapshotEntries(world.oneOf(List.of(0, 0, 0, 5, 30)))
                .withKeepEntries(world.oneOf(List.of(2, 5_000)))
                .withSnapshotPause(Duration.ofMillis(300))
                .withLeaseReads(world.percent(25));
        this.config = isOnDisk ? withOftenCommits(drawn) : drawn;
        this.hasSlowLedgers = isOnDisk && world.percent(50);
        this.traps = new StoreTraps(this);
        this.whenEmpty = world.percent(60) ? Ledger.WhenEmpty.WRITES : world.oneOf(List.of(Ledger.WhenEmpty.values()));
        world.tell(
                "group",
                () -> "has snapshotEntries " + config.snapshotEntries() + ", keepEntries " + config.keepEntries()
                        + ", and a ledger that " + whenEmpty + " when empty");
        this.raisesVersions = world.percent(50);
        int size = world.percent(25) ? 5 : 3;
        for (int i = 1; i <= size; i++) {
            founders.add(Member.voter("n" + i, "host" + i + ":7000"));
        }
        founders.forEach(member -> replicas.add(new Replica(member, this)));
        if (isOnDisk) {
            replicas.forEach(replica -> replica.keepOnDisk(replica.id().equals("n1") || world.percent(75)));
        }
    }

    /** A run writes far less than the 1 MiB after which a commit is due. With a long pause, commits come between the snapshots. */
    private RaftConfig withOftenCommits(RaftConfig drawn) {
        RaftConfig often = world.percent(70) ? drawn.withSnapshotLogBytes(world.between(200, 1_500)) : drawn;
        RaftConfig changed = often.withSnapshotPause(Duration.ofMillis(world.oneOf(List.of(300, 300, 2_000, 15_000))))
                .withKeepEntries(world.percent(70) ? 2 : drawn.keepEntries());
        world.tell(
                "group",
                () -> "has snapshotLogBytes " + changed.snapshotLogBytes() + ", snapshotPause "
                        + changed.snapshotPause());
        return changed;
    }

    /** Whether members may have a {@link DiskLedger}. */
    boolean isOnDisk() {
        return isOnDisk;
    }

    /** Whether ledgers take time to write their snapshots. */
    boolean hasSlowLedgers() {
        return hasSlowLedgers;
    }

    StoreTraps traps() {
        return traps;
    }

    SimulatedWorld world() {
        return world;
    }

    CommittedLog log() {
        return log;
    }

    Oracle oracle() {
        return oracle;
    }

    List<Member> founders() {
        return founders;
    }

    RaftConfig config() {
        return config;
    }

    /** The kind of the application's state machine. */
    Ledger.WhenEmpty whenEmpty() {
        return whenEmpty;
    }

    /** Whether each upgrade brings a new version of the rules. */
    boolean raisesVersions() {
        return raisesVersions;
    }

    /** The newest snapshot of a program without any state machine. Such a snapshot does not say which entries were commands. */
    long blankUpTo() {
        noteBlankSnapshots();
        return blankUpTo;
    }

    /** To be called before a member gets its first state machine. */
    void noteBlankSnapshots() {
        for (Replica replica : replicas) {
            if (replica.ledgers().isEmpty()) {
                blankUpTo = Math.max(blankUpTo, replica.host().snapshotIndex());
            }
        }
    }

    /** A forced cluster goes on after this index. */
    void forcedAfter(long index) {
        forcedAfter = index;
    }

    /** Whether the member may still show the history from before a forced cluster. A slow store makes that last. */
    boolean mayShowEarlierHistory(Replica replica) {
        return isOnDisk && forcedAfter > 0 && replica.node().status().appliedIndex() <= forcedAfter;
    }

    List<Replica> replicas() {
        return replicas;
    }

    List<Replica> running() {
        return replicas.stream().filter(Replica::isUp).toList();
    }

    Optional<Replica> leader() {
        return running().stream()
                .filter(replica -> replica.node().status().leadership().leading())
                .max(Comparator.comparingLong(
                        replica -> replica.node().status().leadership().term()));
    }

    void count(Goal what) {
        count(what, 1);
    }

    void count(Goal what, long times) {
        reached.merge(what, times, Long::sum);
    }

    Map<Goal, Long> reached() {
        return reached;
    }

    /** The listener is told the index of each skipped entry, when a disk first notes that the skip is committed. */
    void onSkip(LongConsumer listener) {
        onSkip = listener;
    }

    static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void pass(long millis) {
        long limit = world.now() + nanos(millis);
        while (world.step(limit)) {
            for (Replica replica : replicas) {
                readLog(replica);
                forbidDifferences(replica);
            }
            onStep.run();
        }
    }

    /** The listener runs after every event. */
    void onStep(Runnable listener) {
        onStep = listener;
    }

    /** While all members have the same code, none may report a difference, not even for a moment. */
    void forbidDifferences(Replica replica) {
        if (!replica.differences().isEmpty() && !oracle.hasDispute()) {
            world.violation("a false alarm: " + replica.id() + " shows " + replica.differences());
        }
    }

    /** Lets time pass until the condition holds. False if it does not hold in time. */
    boolean await(long millis, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += LOOK_MILLIS) {
            if (waited >= millis || world.hasEnded()) {
                return false;
            }
            pass(LOOK_MILLIS);
        }
        return true;
    }

    private void readLog(Replica replica) {
        Entry entry;
        while ((entry = replica.host().committed(log.nextIndex())) != null) {
            long skipped = log.add(entry);
            if (skipped > 0) {
                onSkip.accept(skipped);
            }
        }
    }
}
