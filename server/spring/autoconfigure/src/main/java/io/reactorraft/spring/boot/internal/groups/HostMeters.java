package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import org.jspecify.annotations.Nullable;

/** The metrics of a host beside a node with a log of its own. The meters of a log have no group, so they keep showing the node's log alone. */
public record HostMeters(RaftMetrics metrics) implements RaftMetrics {
    @Override
    public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
        if (!groupId.isEmpty()) {
            metrics.record(metric, groupId, peerId, value);
        }
    }

    @Override
    public void forget(String groupId, String peerId) {
        metrics.forget(groupId, peerId);
    }

    @Override
    public void forgetGroup(String groupId) {
        metrics.forgetGroup(groupId);
    }
}
