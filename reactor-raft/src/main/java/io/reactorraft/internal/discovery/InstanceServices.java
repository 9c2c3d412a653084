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

/** What each membership works with. Each function gets the id of a new membership, which closes what the function makes. */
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

    /** Services without a port. Their only files are those of a {@code DiskStateMachine}, in a temporary directory below {@code parent}. */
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

    /** The inner node closes none of them: the search uses them before it, and answers until it has ended. */
    public NodeServices ofMember(String id) {
        return new NodeServices(
                transports.apply(id), false, logs.apply(id), false, snapshots.apply(id), false, metrics, tracing);
    }
}
