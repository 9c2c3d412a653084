package io.reactorraft.spi;

import org.jspecify.annotations.Nullable;

/**
 * Receives a node's measurements. An enum names the metrics, so a new metric breaks no implementation.
 *
 * <p>Called on the loop, log, apply and transport threads: it must be quick, must not block, and must not throw.
 */
@FunctionalInterface
public interface RaftMetrics {

    /** Measures nothing. */
    RaftMetrics NONE = (metric, groupId, peerId, value) -> {};

    /**
     * Records one value.
     *
     * @param peerId the peer it is about, for metrics that have one
     * @param value a count to add, a level to show, or a duration in nanoseconds, as the metric says
     */
    void record(Metric metric, String groupId, @Nullable String peerId, long value);

    /** The peer has left the group. Its meters should go, or they show their last values for ever. */
    default void forget(String groupId, String peerId) {}

    /** The host has deleted the group. All its meters should go, or they show a group without a leader for ever. */
    default void forgetGroup(String groupId) {}
}
