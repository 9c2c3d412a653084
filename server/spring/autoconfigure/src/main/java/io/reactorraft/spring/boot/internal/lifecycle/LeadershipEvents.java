package io.reactorraft.spring.boot.internal.lifecycle;

import io.reactorraft.Leadership;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import io.reactorraft.coordination.internal.leadership.RaftTerms;
import io.reactorraft.spring.LeadershipChanged;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.RaftLeadership;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Publishes changes of leadership as application events.
 *
 * <p>Listeners may block, so they are called on a thread of their own, {@code raft-events}. A slow listener sees the latest
 * change alone; {@link LeadershipGranted} and {@link LeadershipRevoked} still alternate.
 */
public final class LeadershipEvents implements SmartLifecycle, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipEvents.class);

    /** Listeners that take longer than this to hear of the end are left behind. */
    private static final Duration LAST_EVENTS = Duration.ofSeconds(5);

    private final RaftLeadership leadership;
    private final LeadershipStreams streams;
    private final ApplicationEventPublisher events;
    private final Sinks.Empty<Void> done = Sinks.empty();
    private final Disposable.Swap telling = Disposables.swap();
    private final Disposable.Swap watching = Disposables.swap();
    private volatile boolean running;
    private @Nullable Leadership granted;

    public LeadershipEvents(RaftLeadership leadership, LeadershipStreams streams, ApplicationEventPublisher events) {
        this.leadership = leadership;
        this.streams = streams;
        this.events = events;
    }

    @Override
    public void start() {
        running = true;
        Scheduler thread = Schedulers.newSingle(LeaderThreads.daemons("raft-events"));
        telling.update(streams.untilTheEnd(leadership.changes())
                .publishOn(thread, 1)
                .doOnNext(change -> tell(change, thread))
                .doFinally(signal -> {
                    running = false;
                    watching.update(null);
                    done.tryEmitEmpty();
                    thread.dispose();
                })
                .subscribe(change -> {}, error -> LOG.error("Leadership is no longer published as events", error)));
    }

    private void tell(Leadership now, Scheduler thread) {
        Leadership before = granted;
        if (before != null && (!now.leading() || now.term() != before.term())) {
            watching.update(null);
            revoke(now);
        }
        if (granted == null && now.leading()) {
            granted = now;
            watch(now, thread);
            publish(new LeadershipGranted(now));
        }
        publish(new LeadershipChanged(now));
    }

    /** The changes come on the node's signal thread, which the application may keep busy. */
    private void watch(Leadership begun, Scheduler thread) {
        watching.update(RaftTerms.lossByStatus(leadership::current, begun.term(), LeaderThreads.shared())
                .publishOn(thread)
                .subscribe(nothing -> {}, ended -> LOG.debug("Leadership is watched no longer", ended), () -> {
                    if (begun.equals(granted)) {
                        revoke(leadership.current());
                    }
                }));
    }

    private void revoke(Leadership now) {
        granted = null;
        publish(new LeadershipRevoked(now));
    }

    private void publish(Object event) {
        try {
            events.publishEvent(event);
        } catch (Throwable failed) { // the next events are published all the same, above all the end of leadership
            LOG.error("A listener failed on {}", event, failed);
        }
    }

    /** Completes once the listeners were told how it ended. The streams have to end first. */
    Mono<Void> told() {
        return running ? done.asMono().timeout(LAST_EVENTS, Mono.empty()) : Mono.empty();
    }

    /** Ends with the streams, which {@code NodeLifecycle} ends. */
    @Override
    public void stop() {}

    /** For a {@link RaftLeadership} of the application that does not complete. */
    @Override
    public void destroy() {
        telling.dispose();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Before the node starts, so that nothing is missed. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
