package io.reactorraft.spring.boot.internal.form;

import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Mono;

/** Runs what connects this instance to its group: a node, a client of servers, or a host. The shutdown ends the runner last.
 * Beside the runner of a host, that of the node or the client is the primary bean. */
public abstract class Runner implements SmartLifecycle, DisposableBean {
    private final KeepAlive keepAlive = new KeepAlive();
    private volatile boolean inItsPhase;
    private volatile boolean pastItsPhase;
    private volatile boolean hasEnded;

    /** Of the runners that Spring injects by their names, those of this context. A parent context runs its own. */
    public static List<Runner> ownOf(Map<String, Runner> injected, HierarchicalBeanFactory beans) {
        return injected.keySet().stream()
                .filter(beans::containsLocalBean)
                .map(injected::get)
                .toList();
    }

    /** Never blocks. */
    public abstract HealthReport health();

    /** Ends the node, the client or the host. Never fails. */
    public abstract Mono<Void> end();

    /** Keeps the process alive until {@link #markEnded} is called. */
    protected void keepProcessAlive() {
        keepAlive.begin();
    }

    protected void markEnded() {
        hasEnded = true;
        keepAlive.end();
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    /** Whether the context is still creating its beans, and so has not started this runner. */
    public boolean isBeforeItsPhase() {
        return !inItsPhase;
    }

    /** Whether the context has stopped all beans with a life cycle. */
    public boolean isPastItsPhase() {
        return pastItsPhase;
    }

    @Override
    public void start() {
        inItsPhase = true;
    }

    @Override
    public void stop() {
        pastItsPhase = true;
    }

    @Override
    public boolean isRunning() {
        return inItsPhase && !pastItsPhase && !hasEnded;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    /** Spring pauses the contexts of tests, but a node, a client or a host cannot start a second time. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
