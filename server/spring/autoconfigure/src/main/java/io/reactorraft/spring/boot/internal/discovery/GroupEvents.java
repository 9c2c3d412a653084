package io.reactorraft.spring.boot.internal.discovery;

import io.reactorraft.GroupBegan;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Publishes a {@link GroupBegan} as a Spring application event whenever this instance has caught up with a new group. A
 * new group may have lost state, and the event lets the application refill that state. The bean does nothing for a node
 * with fixed members.
 *
 * <p><b>Threads.</b> Listeners may block, for example to refill the shared map, so they are called on a dedicated
 * thread and not on the node's signal thread. If several groups begin while a listener is busy, only the latest group
 * is published.
 */
public final class GroupEvents implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEvents.class);

    private final RaftNode<?, ?> node;
    private final ApplicationEventPublisher events;
    private final Disposable.Swap subscription = Disposables.swap();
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
        Scheduler thread = Schedulers.newSingle(LeaderThreads.daemons("raft-group-events"));
        subscription.update(group.groups()
                .onBackpressureLatest()
                .publishOn(thread, 1)
                .doFinally(end -> thread.dispose())
                .subscribe(this::publish, error -> LOG.debug("The node has ended, and no group begins", error)));
    }

    private void publish(GroupBegan began) {
        try {
            events.publishEvent(began);
        } catch (Throwable failed) {
            // The failure must not end the subscription, because the next group has to be published too.
            LOG.error("A listener failed on {}", began, failed);
        }
    }

    @Override
    public void stop() {
        running = false;
        subscription.update(null);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Starts late, after the beans that a listener may need. The latest group is replayed, so its event is not missed.
     */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 1;
    }

    /**
     * Keeps Spring from pausing this bean with a cached test context. A restart would publish the same group again.
     */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
