package io.reactorraft.internal.context;

import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a host, which may get their target after its nodes were built. They never throw.
 *
 * <p>They drop the values of a deleted group. The transport's threads may still record one, which would bring the group's meter back for good.
 *
 * <p><b>Threads.</b> Any.
 */
public final class HostMetrics implements RaftMetrics {
    private final Set<String> groups = ConcurrentHashMap.newKeySet();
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

    /** Accepts the values of this group until {@link #forgetGroup}. */
    public void addGroup(String groupId) {
        groups.add(groupId);
    }

    @Override
    public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
        if (accepts(groupId)) {
            target.record(metric, groupId, peerId, value);
            if (!accepts(groupId)) { // it was deleted meanwhile
                target.forgetGroup(groupId);
            }
        }
    }

    /** The values of the shared log have no group. */
    private boolean accepts(String groupId) {
        return groupId.isEmpty() || groups.contains(groupId);
    }

    @Override
    public void forget(String groupId, String peerId) {
        target.forget(groupId, peerId);
    }

    @Override
    public void forgetGroup(String groupId) {
        groups.remove(groupId);
        target.forgetGroup(groupId);
    }
}
