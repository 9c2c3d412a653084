package io.reactorraft.client;

import org.jspecify.annotations.Nullable;

/**
 * A client's view of which server is the cluster's leader. To elect a leader among the instances of your application,
 * use {@link io.reactorraft.coordination.Coordination#leadership}.
 *
 * @param leaderId the leader's id, or null if the client knows no leader or is not connected
 */
public record ClusterLeadership(
        String clusterId, long term, @Nullable String leaderId) {}
