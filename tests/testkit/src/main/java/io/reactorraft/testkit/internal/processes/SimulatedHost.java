package io.reactorraft.testkit.internal.processes;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.testkit.internal.cluster.SimulatedGroup;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.world.DataDirectory;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.DurableLog;
import io.reactorraft.testkit.internal.world.Incarnation;
import io.reactorraft.testkit.internal.world.KillableStore;
import io.reactorraft.testkit.internal.world.ProbingTransport;
import io.reactorraft.testkit.internal.world.SimulatedDisk;
import io.reactorraft.testkit.internal.world.SimulatedNetwork;
import io.reactorraft.testkit.internal.world.VirtualScheduler;
import io.reactorraft.testkit.internal.world.VirtualTime;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A machine in a {@link SimulatedWorld}, with a persistent disk and one process at a time. Once it runs a
 * {@link DiskStateMachine}, it also has a real temporary directory. Not thread-safe.
 */
public final class SimulatedHost {
    private static final int MAX_DRIFT_PARTS_PER_MILLION = 20_000;
    private static final int MAX_SKEW_MILLIS = 5_000;

    private final String id;
    private final SimulatedDisk disk;
    private final InMemoryDisk snapshots;
    private final DataDirectory files = new DataDirectory();
    private final List<SimulatedHost> copies = new ArrayList<>();
    private final SimulatedNetwork network;
    private final Dice dice;
    private SnapshotFault snapshotFault = SnapshotFault.NONE;
    private long forcedAfter;
    private @Nullable Incarnation process;
    private @Nullable VirtualScheduler apply;
    private @Nullable KillableStore<?, ?> store;
    private Consumer<SnapshotStep> watcher = step -> {};

    /** A fault that can be injected into the snapshot store. */
    public enum SnapshotFault {
        NONE,
        /** Every call takes up to two seconds. */
        SLOW,
        /** No snapshot can be saved. */
        SAVES_FAIL,
        /** No snapshot can be loaded. */
        LOADS_FAIL
    }

    /** A step in the processing of a local snapshot or of a snapshot received from the leader. */
    public enum SnapshotStep {
        BEFORE_SAVE,
        AFTER_SAVE,
        BEFORE_MARK,
        AFTER_MARK,
        BEFORE_OLDER_ARE_DELETED,
        AFTER_OLDER_ARE_DELETED,
        BEFORE_COMPACTION,
        AFTER_COMPACTION
    }

    SimulatedHost(String id, SimulatedDisk disk, InMemoryDisk snapshots, SimulatedNetwork network, Dice dice) {
        this.id = id;
        this.snapshots = snapshots;
        this.disk = disk;
        this.network = network;
        this.dice = dice;
    }

    /**
     * Crashes the previous process, if any, and creates a new process. The returned node is not started yet.
     *
     * @param founders the initial members. Empty if the node joins an existing group
     * @param joinVia the addresses through which the node joins
     */
    public <C, R> RaftNode<C, R> boot(
            Member self,
            List<Member> founders,
            List<String> joinVia,
            RaftConfig config,
            StateMachine<C, R> machine,
            Map<String, StateMachine<?, ?>> parts) {
        crash();
        VirtualTime time = network.time();
        Incarnation begun = new Incarnation(
                time,
                dice.between(-MAX_DRIFT_PARTS_PER_MILLION, MAX_DRIFT_PARTS_PER_MILLION),
                dice.between(-MAX_SKEW_MILLIS, MAX_SKEW_MILLIS));
        VirtualScheduler applyThread = new VirtualScheduler(time, begun, dice);
        process = begun;
        apply = applyThread;
        disk.belongsTo(begun);
        disk.watch(step -> survives(begun, SnapshotStep.valueOf(step.name())));
        VirtualNode.Place place = new VirtualNode.Place(
                self,
                founders,
                joinVia,
                config,
                new ProbingTransport(network.transport(id, begun), time, dice),
                disk,
                new FaultySnapshotStore(
                        snapshots,
                        new VirtualScheduler(time, begun, dice),
                        dice,
                        () -> snapshotFault,
                        step -> survives(begun, step)));
        VirtualNode.Clockwork clockwork = new VirtualNode.Clockwork(
                new VirtualScheduler(time, begun, dice),
                applyThread,
                new VirtualScheduler(time, begun, dice),
                () -> Instant.ofEpochMilli(begun.wallMillis()),
                begun::nanoTime,
                dice.nextLong());
        if (machine instanceof DiskStateMachine<C, R> onDisk) {
            KillableStore<C, R> killable = new KillableStore<>(onDisk);
            store = killable;
            return VirtualNode.createIn(files.path(), place, killable, parts, clockwork, forcedAfter);
        }
        if (files.exists()) {
            return VirtualNode.createIn(files.path(), place, machine, parts, clockwork, forcedAfter);
        }
        return forcedAfter == 0
                ? VirtualNode.create(place, machine, parts, clockwork)
                : VirtualNode.createForced(place, machine, parts, clockwork, forcedAfter);
    }

    private boolean survives(Incarnation running, SnapshotStep step) {
        if (!running.dead()) {
            watcher.accept(step);
        }
        return !running.dead();
    }

    /** Sets a callback that runs at each snapshot step before the node continues. It may call {@link #crash}. */
    public void watchSnapshots(Consumer<SnapshotStep> steps) {
        watcher = steps;
    }

    /** Returns the real data directory, creating it if necessary. It contains neither the log nor the snapshots. */
    public Path dataDir() {
        return files.path();
    }

    /** Returns a new machine with a copy of only the log and the snapshots. Only one of the two machines may run. */
    public SimulatedHost copyOfLog() {
        SimulatedHost copy = new SimulatedHost(id, disk.copyFor(id), snapshots.copyOfSnapshots(), network, dice);
        copies.add(copy);
        return copy;
    }

    /** The machine is not used any more: closes the store, and deletes the real files, also those of all copies. */
    void deleteFiles() {
        copies.forEach(SimulatedHost::deleteFiles);
        try {
            closeStore();
        } finally {
            files.delete();
        }
    }

    private void closeStore() {
        if (store != null) {
            store.kill();
        }
    }

    /** Kills the process and returns the log's last index. The next process forces a new cluster from that log. */
    public long forceNewCluster() {
        crash();
        forcedAfter = disk.log(SimulatedGroup.GROUP).lastIndex();
        return forcedAfter;
    }

    /** Kills the process, if any. Unsynced writes are lost, and the state machine's on-disk store is closed. */
    public void crash() {
        Incarnation killed = process;
        if (killed != null) {
            process = null;
            killed.kill();
            network.ended(id);
            disk.crash();
            closeStore();
        }
    }

    /** Delays each task on the process's apply thread by up to this time. */
    public void lagApplier(long nanos) {
        if (apply != null) {
            apply.lag(nanos);
        }
    }

    /** Injects a snapshot fault that lasts until the next call, even across restarts. */
    public void snapshotFault(SnapshotFault fault) {
        snapshotFault = fault;
    }

    /** Whether the error, or one of its causes, comes from a {@link SnapshotFault}. */
    public static boolean isSnapshotFault(@Nullable Throwable error) {
        return error != null && (error instanceof FaultySnapshotStore.Failure || isSnapshotFault(error.getCause()));
    }

    /** Returns the entry at this index if the disk contains it and records it as committed, or null otherwise. */
    public @Nullable Entry committed(long index) {
        DurableLog log = disk.log(SimulatedGroup.GROUP);
        long commit = Math.max(log.hardState().getCommit(), log.mark().getIndex());
        return index >= log.firstIndex() && index <= Math.min(commit, log.lastIndex()) ? log.entry(index) : null;
    }

    /** The index at which the log on the disk begins. */
    public long firstIndex() {
        return disk.log(SimulatedGroup.GROUP).firstIndex();
    }

    /** Returns the index of the latest leader's snapshot that replaced the log, or 0 if there is none. */
    public long installedIndex() {
        return disk.installedIndex();
    }

    /** Returns the snapshot that is recorded in the log, or the default instance if there is none. */
    public SnapshotMetadata snapshotMark() {
        return disk.log(SimulatedGroup.GROUP).mark();
    }

    /** The index of the last entry on the disk. */
    public long lastIndex() {
        return disk.log(SimulatedGroup.GROUP).lastIndex();
    }

    /** Returns the term of the entry at an index between {@link #firstIndex} and {@link #lastIndex}. */
    public long termAt(long index) {
        return disk.log(SimulatedGroup.GROUP).term(index);
    }

    /** Returns the index of the newest snapshot, or 0 if there is none. */
    public long snapshotIndex() {
        return disk.log(SimulatedGroup.GROUP).mark().getIndex();
    }
}
