package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * Application event: this instance leads from now on.
 *
 * @param leadership carries the term, which is a fencing token
 */
public record LeadershipGranted(Leadership leadership) {}
