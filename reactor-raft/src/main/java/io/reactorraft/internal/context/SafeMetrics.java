package io.reactorraft.internal.context;

import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the node from exceptions of the metrics, which are logged once. Else a command could count as failed whose
 * effect the state has.
 *
 * <p><b>Threads.</b> Any.
 */
public record SafeMetrics(RaftMetrics metrics, AtomicBoolean said) implements RaftMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(SafeMetrics.class);

    /** The same metrics, whose exceptions reach nobody. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public static RaftMetrics of(RaftMetrics metrics) {
        return metrics == NONE || metrics instanceof SafeMetrics || metrics instanceof HostMetrics
                ? metrics
                : new SafeMetrics(metrics, new AtomicBoolean());
    }

    @Override
    public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
        try {
            metrics.record(metric, groupId, peerId, value);
        } catch (RuntimeException broken) {
            warnOnce(broken);
        }
    }

    @Override
    public void forget(String groupId, String peerId) {
        try {
            metrics.forget(groupId, peerId);
        } catch (RuntimeException broken) {
            warnOnce(broken);
        }
    }

    @Override
    public void forgetGroup(String groupId) {
        try {
            metrics.forgetGroup(groupId);
        } catch (RuntimeException broken) {
            warnOnce(broken);
        }
    }

    private void warnOnce(RuntimeException broken) {
        if (!said.getAndSet(true)) {
            LOG.warn("the metrics throw, and lack what they throw at; this is said once", broken);
        }
    }
}
