package io.reactorraft.spring.boot.internal.lifecycle;

import io.reactorraft.spring.boot.internal.form.Runner;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextStoppedEvent;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stops the node, the client or the host after everything that can hold a lock. The last phase of the life cycle is too early: with {@code await-termination},
 * Spring waits for running tasks only when it destroys their executors.
 *
 * <p>No bean may depend on this one. Spring would destroy such a bean first, even if the node needs it.
 */
public final class NodeShutdown implements DisposableBean, ApplicationListener<ContextStoppedEvent> {
    private final List<Runner> runners;
    private final DestructionOrder others;
    private final Shutdown shutdown;

    /** The runners end in their order. The node comes before the host, on which it may run. */
    public NodeShutdown(List<Runner> runners, DestructionOrder others, Shutdown shutdown) {
        this.runners = runners;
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

    /** A context that is only stopped destroys nothing. The event also comes from child contexts, and when Spring pauses a context. */
    @Override
    public void onApplicationEvent(ContextStoppedEvent event) {
        if (runners.stream().allMatch(Runner::isPastItsPhase)) {
            stopNode();
        }
    }

    /** An interrupt does not end the wait: a job that closes the context is interrupted by its own executor. */
    private void stopNode() {
        Mono<Void> lastWork = runners.stream().anyMatch(Runner::hasEnded) ? Mono.empty() : shutdown.runLastWork();
        lastWork.thenMany(Flux.fromIterable(runners).concatMap(Runner::end))
                .then()
                .toFuture()
                .join();
    }
}
