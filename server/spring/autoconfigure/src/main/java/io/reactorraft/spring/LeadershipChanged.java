package io.reactorraft.spring;

import io.reactorraft.Leadership;

/**
 * Application event: this instance sees another leader, or none. Published on all instances. If changes follow each other
 * faster than the listeners handle them, only the latest is published.
 */
public record LeadershipChanged(Leadership leadership) {}
