package io.reactorraft.client;

import org.jspecify.annotations.Nullable;

/**
 * The leader among the servers of the cluster, as a client sees it. For a leader among the instances of an application,
 * use {@link io.reactorraft.coordination.Coordination#leadership}.
 *
 * @param leaderId null: the client knows no leader, or has no connection
 */
public record ClusterLeadership(
        String clusterId, long term, @Nullable String leaderId) {}
