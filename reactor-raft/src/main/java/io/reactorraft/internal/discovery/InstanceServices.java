package io.reactorraft.internal.discovery;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.SafeMetrics;
import io.reactorraft.internal.standalone.MemoryLog;
import io.reactorraft.internal.standalone.MemorySnapshots;
import io.reactorraft.internal.standalone.NoTransport;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The factories and services from which each membership gets its transport, log, snapshot store and directory. A node
 * with fixed members needs one of each. A self-managed node needs factories, because it never reuses any of them in a
 * later membership.
 *
 * <p>The node's builder supplies the factories, and simulations supply their own. Each factory receives the id of a new
 * membership. {@code MemberResources} opens and closes the objects that the factories make.
 */
public record InstanceServices(
        Function<String, ? extends Transport> transports,
        Function<String, ? extends LogStore> logs,
        Function<String, ? extends SnapshotStore> snapshots,
        Workspace workspace,
        RaftMetrics metrics,
        Tracing tracing) {

    public InstanceServices {
        metrics = SafeMetrics.of(metrics);
    }

    /**
     * Returns the services of a standalone node, which has no port and keeps its log in memory. Only a
     * {@code DiskStateMachine} gets files, in a temporary directory below {@code parent}.
     */
    public static InstanceServices inMemory(
            StateMachine<?, ?> own, @Nullable Path parent, RaftMetrics metrics, Tracing tracing) {
        return new InstanceServices(
                id -> new NoTransport(),
                id -> new MemoryLog(),
                id -> new MemorySnapshots(),
                own instanceof DiskStateMachine ? new TemporaryDirectories(parent) : Workspace.NONE,
                metrics,
                tracing);
    }

    /**
     * Makes the services of one membership. The member's node does not own them and closes none of them, because
     * discovery uses them before that node starts, and still answers questions after that node has stopped.
     */
    public NodeServices ofMember(String id) {
        return new NodeServices(
                transports.apply(id), false, logs.apply(id), false, snapshots.apply(id), false, metrics, tracing);
    }
}
