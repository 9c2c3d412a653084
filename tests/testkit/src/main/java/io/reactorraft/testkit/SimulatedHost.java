package io.reactorraft.testkit;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.proto.Entry;
import io.reactorraft.testkit.internal.cluster.SimulatedGroup;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.DurableLog;
import io.reactorraft.testkit.internal.world.Incarnation;
import io.reactorraft.testkit.internal.world.ProbingTransport;
import io.reactorraft.testkit.internal.world.SimulatedDisk;
import io.reactorraft.testkit.internal.world.SimulatedNetwork;
import io.reactorraft.testkit.internal.world.VirtualScheduler;
import io.reactorraft.testkit.internal.world.VirtualTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A machine of a {@link SimulatedWorld}: a disk that lasts, and one process at a time. One thread. */
public final class SimulatedHost {
    private static final int MAX_DRIFT_PARTS_PER_MILLION = 20_000;
    private static final int MAX_SKEW_MILLIS = 5_000;

    private final String id;
    private final SimulatedDisk disk;
    private final InMemoryDisk snapshots = new InMemoryDisk();
    private final SimulatedNetwork network;
    private final Dice dice;
    private SnapshotFault snapshotFault = SnapshotFault.NONE;
    private long forcedAfter;
    private @Nullable Incarnation process;
    private @Nullable VirtualScheduler apply;

    /** What is wrong with a snapshot store. */
    public enum SnapshotFault {
        NONE,
        /** Every call takes up to two seconds. */
        SLOW,
        /** No snapshot can be saved. */
        SAVES_FAIL,
        /** No snapshot can be loaded. */
        LOADS_FAIL
    }

    SimulatedHost(String id, SimulatedDisk disk, SimulatedNetwork network, Dice dice) {
        this.id = id;
        this.disk = disk;
        this.network = network;
        this.dice = dice;
    }

    /**
     * Begins a process, after a crash of the one before. Its node is not started yet.
     *
     * @param founders the first members; empty if the node joins
     * @param joinVia addresses at which the node asks to be let in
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
        VirtualNode.Place place = new VirtualNode.Place(
                self,
                founders,
                joinVia,
                config,
                new ProbingTransport(network.transport(id, begun), time, dice),
                disk,
                new FaultySnapshotStore(snapshots, new VirtualScheduler(time, begun, dice), dice, () -> snapshotFault));
        VirtualNode.Clockwork clockwork = new VirtualNode.Clockwork(
                new VirtualScheduler(time, begun, dice),
                applyThread,
                new VirtualScheduler(time, begun, dice),
                () -> Instant.ofEpochMilli(begun.wallMillis()),
                begun::nanoTime,
                dice.nextLong());
        return forcedAfter == 0
                ? VirtualNode.create(place, machine, parts, clockwork)
                : VirtualNode.createForced(place, machine, parts, clockwork, forcedAfter);
    }

    /** Kills the process. The next one goes on alone, with all that the log holds. Answers the last index of that log. */
    public long forceNewCluster() {
        crash();
        forcedAfter = disk.log(SimulatedGroup.GROUP).lastIndex();
        return forcedAfter;
    }

    /** Kills the process, if there is one. What the disk has not synced is lost. */
    public void crash() {
        Incarnation killed = process;
        if (killed != null) {
            process = null;
            killed.kill();
            network.ended(id);
            disk.crash();
        }
    }

    /** Each task of the process's apply thread waits up to this long for its turn. */
    public void lagApplier(long nanos) {
        if (apply != null) {
            apply.lag(nanos);
        }
    }

    /** The fault lasts until the next call, through restarts too. */
    public void snapshotFault(SnapshotFault fault) {
        snapshotFault = fault;
    }

    /** Whether the error, or one of its causes, comes from a {@link SnapshotFault}. */
    public static boolean isSnapshotFault(@Nullable Throwable error) {
        return error != null && (error instanceof FaultySnapshotStore.Failure || isSnapshotFault(error.getCause()));
    }

    /** The entry at this index, if the disk holds it and notes that it is committed. */
    public @Nullable Entry committed(long index) {
        DurableLog log = disk.log(SimulatedGroup.GROUP);
        long commit = Math.max(log.hardState().getCommit(), log.mark().getIndex());
        return index >= log.firstIndex() && index <= Math.min(commit, log.lastIndex()) ? log.entry(index) : null;
    }

    /** The index at which the log on the disk begins. */
    public long firstIndex() {
        return disk.log(SimulatedGroup.GROUP).firstIndex();
    }

    /** The index of the latest snapshot of a leader that has replaced the log; 0: none has. */
    public long installedIndex() {
        return disk.installedIndex();
    }

    /** The index of the newest snapshot; 0: there is none. */
    public long snapshotIndex() {
        return disk.log(SimulatedGroup.GROUP).mark().getIndex();
    }
}
