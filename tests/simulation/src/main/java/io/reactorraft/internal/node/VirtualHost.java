package io.reactorraft.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.Searches;
import io.reactorraft.internal.context.SharedBudget;
import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.sleep.HostHeartbeat;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.util.List;
import reactor.core.scheduler.Scheduler;

/** Does what {@link HostedNodes} does, on threads and clocks that are given. One thread. */
public final class VirtualHost {
    private static final long PENDING_BYTES = 256 << 20;

    private final SharedBudget proposals = new SharedBudget(PENDING_BYTES);
    private final SharedBudget appends = new SharedBudget(PENDING_BYTES);
    private final Searches searches = new Searches();
    private final FreeSpaceLimits room = new FreeSpaceLimits();
    private final HostHeartbeat heartbeat;

    /** The loop of each node has to run on one of these {@code loops}. */
    public VirtualHost(SimulatedProcess process, List<Scheduler> loops) {
        this.heartbeat = new HostHeartbeat(loops, process.newThread(), process::nanoTime, process.nextSeed());
    }

    /** A node that shares the host's memory, room and places. It is not started yet. */
    public <C, R> RaftNode<C, R> create(
            NodeSettings settings, NodeServices services, Machines<C, R> machines, NodeThreads threads) {
        HostShare share = new HostShare(
                proposals.account(),
                proposals.account(),
                proposals.account(),
                appends.account(),
                () -> PENDING_BYTES / 8,
                searches,
                room,
                heartbeat);
        RaftNode<C, R> node = new LocalNode<>(settings, services, machines, threads, GroupLease.NONE, share);
        node.closed().onErrorComplete().subscribe(ending -> {}, impossible -> {}, share::close);
        return node;
    }
}
