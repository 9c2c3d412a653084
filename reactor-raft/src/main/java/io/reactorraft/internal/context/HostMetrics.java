package io.reactorraft.internal.context;

import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a host, which may get their target after its nodes were built. They never throw.
 *
 * <p><b>Threads.</b> Any.
 */
public final class HostMetrics implements RaftMetrics {
    private volatile RaftMetrics target;

    public HostMetrics(RaftMetrics ofTheBuilder) {
        this.target = SafeMetrics.of(ofTheBuilder);
    }

    /** Whether these metrics, of a host or not, drop all values at present. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    static boolean measureNothing(RaftMetrics metrics) {
        return (metrics instanceof HostMetrics host ? host.target : metrics) == NONE;
    }

    /** The first target stays. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public synchronized void offer(RaftMetrics metrics) {
        if (target == NONE) {
            target = SafeMetrics.of(metrics);
        }
    }

    @Override
    public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
        target.record(metric, groupId, peerId, value);
    }

    @Override
    public void forget(String groupId, String peerId) {
        target.forget(groupId, peerId);
    }

    @Override
    public void forgetGroup(String groupId) {
        target.forgetGroup(groupId);
    }
}
