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
     * @param peerId the peer that the value refers to, for per-peer metrics
     * @param value a counter increment, a gauge value or a duration in nanoseconds, depending on the metric's kind
     */
    void record(Metric metric, String groupId, @Nullable String peerId, long value);

    /** Called when a peer has left the group. Remove its meters, so that they do not keep showing stale values. */
    default void forget(String groupId, String peerId) {}

    /** Called when a {@code RaftHost} has deleted a group. Remove its meters, so that they do not show a leaderless group. */
    default void forgetGroup(String groupId) {}
}
