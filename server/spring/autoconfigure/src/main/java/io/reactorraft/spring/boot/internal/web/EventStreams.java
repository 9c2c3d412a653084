package io.reactorraft.spring.boot.internal.web;

import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Tells {@code RaftEvents} when to end its streams, for which a graceful shutdown of the web server would wait in vain.
 * The starter ends the streams of its own node, but it cannot wrap the nodes that an application builds, as on a host.
 * Thread-safe.
 */
public final class EventStreams implements SmartLifecycle {
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private volatile boolean isRunning;

    public Mono<Void> ended() {
        return ended.asMono();
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public void stop() {
        isRunning = false;
        ended.tryEmitEmpty();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Spring pauses the contexts of tests, but the end is final. */
    @Override
    public boolean isPauseable() {
        return false;
    }

    /** Stops after the leaderships were given up, so that browsers still hear of that, and before the web server. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE - 1;
    }
}
