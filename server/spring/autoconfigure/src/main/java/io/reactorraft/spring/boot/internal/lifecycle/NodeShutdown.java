package io.reactorraft.spring.boot.internal.lifecycle;

import io.reactorraft.spring.boot.internal.form.Runner;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextStoppedEvent;
import reactor.core.publisher.Mono;

/**
 * Stops the node, or the client, after everything that can hold a lock. The last phase of the life cycle is too early: with {@code await-termination},
 * Spring waits for running tasks only when it destroys their executors.
 *
 * <p>No bean may depend on this one. Spring would destroy such a bean first, even if the node needs it.
 */
public final class NodeShutdown implements DisposableBean, ApplicationListener<ContextStoppedEvent> {
    private final Runner runner;
    private final DestructionOrder others;
    private final Shutdown shutdown;

    public NodeShutdown(Runner runner, DestructionOrder others, Shutdown shutdown) {
        this.runner = runner;
        this.others = others;
        this.shutdown = shutdown;
    }

    @Override
    public void destroy() {
        shutdown.begin();
        try {
            others.destroyAllButTheNode();
        } finally {
            stopNode();
        }
    }

    /** A context that is only stopped destroys nothing. The event also comes from child contexts, and when Spring 7 pauses a context. */
    @Override
    public void onApplicationEvent(ContextStoppedEvent event) {
        if (runner.isPastItsPhase()) {
            stopNode();
        }
    }

    /** An interrupt does not end the wait: a job that closes the context is interrupted by its own executor. */
    private void stopNode() {
        Mono<Void> lastWork = runner.hasEnded() ? Mono.empty() : shutdown.runLastWork();
        lastWork.then(Mono.defer(runner::end)).toFuture().join();
    }
}
