package io.reactorraft.spring.boot.internal.discovery;

import io.reactorraft.GroupBegan;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Publishes {@link GroupBegan} as an application event. Listeners may block, for instance to fill the map again, so they are called on a
 * thread of their own. A listener that is still busy when two further groups have begun hears of the latest group alone.
 */
public final class GroupEvents implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEvents.class);

    private final RaftNode<?, ?> node;
    private final ApplicationEventPublisher events;
    private final Disposable.Swap telling = Disposables.swap();
    private volatile boolean running;

    public GroupEvents(RaftNode<?, ?> node, ApplicationEventPublisher events) {
        this.node = node;
        this.events = events;
    }

    @Override
    public void start() {
        running = true;
        node.selfManaged().ifPresent(this::follow);
    }

    private void follow(SelfManagedGroup group) {
        Scheduler thread = Schedulers.newSingle(OwnThreads.named("raft-group-events"));
        telling.update(group.groups()
                .onBackpressureLatest()
                .publishOn(thread, 1)
                .doFinally(end -> thread.dispose())
                .subscribe(this::publish, error -> LOG.debug("The node has ended, and no group begins", error)));
    }

    private void publish(GroupBegan began) {
        try {
            events.publishEvent(began);
        } catch (Throwable failed) { // the next group is published all the same
            LOG.error("A listener failed on {}", began, failed);
        }
    }

    @Override
    public void stop() {
        running = false;
        telling.update(null);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** After the beans that a listener may need. The latest group is replayed, so a late start misses nothing. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 1;
    }

    /** For Spring 7, which pauses the contexts of tests: a restart would publish the same group again. */
    public boolean isPauseable() {
        return false;
    }
}
