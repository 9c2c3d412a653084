package io.reactorraft.spring.boot.internal.lifecycle;

import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Mono;

/** Starts after all other beans, and gives up the leaderships of a node, a client or a host before those beans stop. */
public abstract class LeadershipLifecycle implements SmartLifecycle {
    private volatile boolean running;

    protected abstract void onStart();

    /** The shutdown continues when the result terminates. */
    protected abstract Mono<Void> giveUpLeadership();

    @Override
    public void start() {
        onStart();
        running = true;
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable callback) {
        running = false;
        giveUpLeadership().doFinally(signal -> callback.run()).subscribe();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** What starts last stops first. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    /** Spring pauses the contexts of tests, but an instance does not campaign again after it has stopped. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
