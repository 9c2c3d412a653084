package io.reactorraft.internal.context;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;

/**
 * The transport, stores, metrics and tracing that a node uses.
 *
 * @param ownsTransport whether this node closes the transport: who made an instance closes it
 * @param ownsLog the same of the log
 * @param ownsSnapshots the same of the snapshots
 */
public record NodeServices(
        Transport transport,
        boolean ownsTransport,
        LogStore log,
        boolean ownsLog,
        SnapshotStore snapshots,
        boolean ownsSnapshots,
        RaftMetrics metrics,
        Tracing tracing) {

    public NodeServices {
        metrics = SafeMetrics.of(metrics);
        tracing = SafeTracing.of(tracing);
    }
}
