package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * An application event that each instance publishes when it sees a new Raft leader or loses its leader. If changes occur faster than the
 * listeners handle them, only the latest change is published.
 */
public record LeadershipChanged(Leadership leadership) {}
