package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * An application event that is published when this instance becomes the Raft leader.
 *
 * @param leadership the new leadership, whose term is a fencing token
 */
public record LeadershipGranted(Leadership leadership) {}
