package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * An application event that is published when this instance stops being the Raft leader.
 *
 * @param leadership the leadership after the change
 */
public record LeadershipRevoked(Leadership leadership) {}
