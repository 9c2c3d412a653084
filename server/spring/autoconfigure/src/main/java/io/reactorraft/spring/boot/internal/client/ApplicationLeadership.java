package io.reactorraft.spring.boot.internal.client;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Leader;
import io.reactorraft.coordination.internal.backend.Candidate;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import io.reactorraft.coordination.internal.placement.LeaderMoves;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * The leader among the instances of an application that has no node: whoever has one named leadership of the servers. The term is the
 * fencing token of that leadership, so it only rises.
 *
 * <p>The state changes on one thread, which then tells the subscribers. So {@link #current} never shows a leadership while an older
 * change is still on its way. Thread-safe.
 */
public final class ApplicationLeadership implements RaftLeadership, AutoCloseable {
    /** Within the application's namespace. */
    public static final String NAME = LeaderMoves.OF_CLIENTS;

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationLeadership.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    /** A subscriber that blocks must not keep the leadership from other instances for ever. */
    private static final Duration MAX_CANCEL = Duration.ofSeconds(5);

    /** An instance hears of its own grant at about the time at which the servers show it. */
    private static final Duration OWN_GRANT = Duration.ofSeconds(1);

    private final Supplier<Election> election;
    private final String group;
    private final String instance;
    private final LeadershipStreams streams;
    private final Scheduler thread = Schedulers.newSingle(LeaderThreads.daemons("raft-leadership"));
    private final Sinks.Many<Leadership> changes = Sinks.many().replay().latest();
    private final Candidate candidate = new Candidate(NAME, Flux.defer(this::campaign), Schedulers.parallel());
    private final Disposable.Swap watching = Disposables.swap();
    private volatile Sinks.Empty<Void> givenUp = Sinks.empty(); // a new one for each grant
    private volatile State state = new State(0, null, null);

    /**
     * The latest state of the leadership that the thread has received.
     *
     * @param other the leader, if it is another instance
     */
    private record State(
            long term, @Nullable String other, @Nullable Grant own) {}

    private static final class GivenUp extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Asks for the election at {@link #stand}, since a context that is only built must not connect. */
    public ApplicationLeadership(
            Supplier<Election> election, String group, String instance, LeadershipStreams streams) {
        this.streams = streams;
        this.election = SingletonSupplier.of(election);
        this.group = group;
        this.instance = instance;
        changes.tryEmitNext(new Leadership(group, 0, Role.FOLLOWER, null));
    }

    /** By this instance's own clock, too: a process that stood still may not know yet that its time is over. */
    @Override
    public Leadership current() {
        State now = state;
        return now.own != null && election.get().grant().equals(Optional.of(now.own))
                ? new Leadership(group, now.term, Role.LEADER, instance)
                : new Leadership(group, now.term, Role.FOLLOWER, now.other);
    }

    @Override
    public Flux<Leadership> changes() {
        return streams.untilTheEnd(changes.asFlux().distinctUntilChanged().onBackpressureLatest());
    }

    /** Follows the leader, and wants to lead until {@link #withdraw}. */
    public void stand() {
        watching.update(election.get()
                .leaders()
                .retryWhen(again())
                .publishOn(thread, 1)
                .doOnNext(leader -> saw(
                        leader.map(Leader::instance).orElse(null),
                        leader.map(Leader::fence).orElse(0L)))
                .switchMap(leader -> Mono.justOrEmpty(leader)
                        .filter(named -> named.instance().equals(instance))
                        .delayElement(OWN_GRANT, thread))
                .subscribe(this::sawOwnId));
        candidate.stand();
    }

    /** Gives the leadership to a waiting instance, if there is one, and waits for it again. */
    public void standBack() {
        if (isLeader()) {
            givenUp.tryEmitEmpty();
        }
    }

    /** Returns the means to hand this leadership to a chosen instance. */
    public LeaderMoves moves(Coordination coordination) {
        return LeaderMoves.ofClient(
                coordination,
                instance,
                Flux.defer(this::changes),
                this::standBack,
                this::stepAside,
                Schedulers.parallel());
    }

    /** Leaves the queue for a while, so that another instance is next. Leaving may block, so it changes the thread. */
    private Mono<Void> stepAside(Duration time) {
        return LeaderThreads.shared().after(Mono.just(time)).doOnSuccess(now -> {
            if (!isLeader()) {
                candidate.stepAside(time);
            }
        });
    }

    /** Gives the leadership up for good, or the wish for it. */
    public void withdraw() {
        candidate.withdraw();
    }

    /** Completes once an instance leads. */
    public Mono<Void> decided() {
        return changes().filter(now -> now.leaderId() != null).next().then();
    }

    private Flux<Void> campaign() {
        return election.get()
                .whileLeader(grant -> Flux.using(() -> begin(grant), begun -> untilGivenUp(), this::end))
                .retryWhen(Retry.indefinitely().filter(GivenUp.class::isInstance));
    }

    /**
     * Ends the work with an error, which reaches the retry only after the leadership was released. A cancel may return before the release,
     * and the next candidacy might then win against the instances that waited.
     */
    private Mono<Void> untilGivenUp() {
        return LeaderThreads.shared().after(givenUp.asMono()).then(Mono.error(GivenUp::new));
    }

    private static Retry again() {
        return Retry.fixedDelay(Long.MAX_VALUE, PAUSE_AFTER_FAILURE)
                .doBeforeRetry(retry -> LOG.warn(
                        "This instance cannot follow the leadership of the application, and tries again: {}",
                        retry.failure().getMessage()));
    }

    /** The own grant counts only from {@link #begin} on. Its term without its role would look like a loss to work that begins then. */
    private void saw(@Nullable String leader, long fence) {
        State now = state;
        boolean isNews = leader != null && !leader.equals(instance) && fence >= now.term;
        show(isNews ? new State(fence, leader, null) : new State(now.term, null, now.own));
    }

    private void sawOwnId(Leader leader) {
        if (leader.fence() > state.term && election.get().grant().isEmpty()) {
            LOG.warn(
                    "Another session leads the application under this instance's id '{}'. If that outlasts the session time, two instances have this id: give each its own reactor-raft.id, or none.",
                    instance);
            show(new State(leader.fence(), instance, null));
        }
    }

    private Grant begin(Grant grant) {
        givenUp = Sinks.empty();
        thread.schedule(() -> {
            if (grant.fence() >= state.term) {
                show(new State(grant.fence(), null, grant));
            }
        });
        return grant;
    }

    /** Runs on the thread that cancels, which may block. The leadership is given back after this, so after the work was cancelled. */
    private void end(Grant grant) {
        Mono.fromRunnable(() -> {
                    State now = state;
                    show(grant.equals(now.own) ? new State(now.term, now.other, null) : now);
                })
                .subscribeOn(thread)
                .cache() // the change is shown also after the time limit
                .timeout(MAX_CANCEL, Mono.empty())
                .onErrorComplete(RejectedExecutionException.class)
                .toFuture()
                .join();
    }

    private void show(State next) {
        state = next;
        changes.tryEmitNext(current());
    }

    /** Completes the changes. */
    @Override
    public void close() {
        candidate.withdraw();
        watching.dispose();
        thread.schedule(() -> {
            show(new State(state.term, null, null));
            changes.tryEmitComplete();
            thread.dispose();
        });
    }
}
