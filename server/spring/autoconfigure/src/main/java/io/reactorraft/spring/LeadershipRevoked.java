package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * Application event: this instance leads no longer.
 *
 * @param leadership as it is now
 */
public record LeadershipRevoked(Leadership leadership) {}
