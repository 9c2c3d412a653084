package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * An application event that is published when this instance becomes the Raft leader.
 *
 * <p>With database discovery, the leadership may be granted again with the same term after an outage of the database.
 *
 * @param leadership the new leadership, whose term is a fencing token
 */
public record LeadershipGranted(Leadership leadership) {}
