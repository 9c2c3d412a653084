package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.Leadership;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Job;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.jobs.LeaderGuards.Guard;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Has the coordination run the scheduled {@link io.reactorraft.spring.LeaderOnly} methods, once for each firing. Thread-safe. */
public final class RememberedJobs {
    private static final Logger LOG = LoggerFactory.getLogger(RememberedJobs.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    /** The job joins the candidacy of its guard on another thread. If the guard left before, the leadership would be given up. */
    private static final Duration OVERLAP = Duration.ofSeconds(1);

    private final Coordination coordination;
    private final RaftLeadership leadership;
    private final LeaderGuards guards;
    private final JobMemory memory;
    private final boolean othersMayNotClaim;
    private final List<JobListener> listeners;

    /**
     * @param remembers asks the group whether it remembers jobs, and never gives a stale false
     * @param othersMayNotClaim whether other instances may have the memory switched off, as in the rollout that switches it on
     */
    public RememberedJobs(
            Coordination coordination,
            RaftLeadership leadership,
            LeaderGuards guards,
            Mono<Boolean> remembers,
            boolean othersMayNotClaim,
            List<JobListener> listeners) {
        this.coordination = coordination;
        this.leadership = leadership;
        this.guards = guards;
        this.memory = new JobMemory(remembers);
        this.othersMayNotClaim = othersMayNotClaim;
        this.listeners = listeners;
    }

    /** For Spring's timer, on its thread. The group is asked at each firing: once its memory has begun, the firing will be claimed. */
    void runUnlessRemembered(ScheduledMethod method) {
        if (guards.of(method.leadership()).leadership().isHeld() && memory.isMissing()) {
            method.task().run();
        }
    }

    /** @param cancelTimer ends Spring's timer of the job */
    void start(ScheduledMethod method, MethodRuns.Spring spring, Runnable cancelTimer) {
        String name = guards.nameOf(method.leadership());
        Guard guard = name.isEmpty()
                ? guards.of("")
                : guards.addJob(method.leadership(), new MovableLeadership(coordination.leadership(name)));
        Mono<Void> end =
                Mono.firstWithSignal(guard.calls().closing(), method.destroyed().asMono());
        Job job = (name.isEmpty()
                        ? method.job().ownedWhile(leadsAndTakesCalls(guard))
                        : method.job().ownedBy(name))
                .until(end);
        MethodRuns runs = new MethodRuns(method, guard, spring);

        listeners.forEach(listener -> listener.started(job));
        Mono<Boolean> mayEnter = mayEnter(name).takeUntilOther(end).cache();
        Mono<Void> ended = mayEnter.flatMapMany(yes -> coordination.schedule(job, runs::run))
                .doOnNext(event -> listeners.forEach(listener -> listener.happened(event)))
                .retryWhen(Retry.backoff(Long.MAX_VALUE, FIRST_PAUSE)
                        .maxBackoff(LONGEST_PAUSE)
                        .doBeforeRetry(retry -> LOG.warn(
                                "This instance cannot schedule the job '{}', and tries again: {}",
                                job.id(),
                                retry.failure().toString())))
                .then()
                .doOnTerminate(() -> listeners.forEach(listener -> listener.ended(job)))
                .cache();
        guards.awaitAtShutdown(ended); // subscribes

        Disposable switching = memory.begun(guard.calls().closing())
                .doOnSuccess(begun -> cancelTimer.run())
                .then(mayEnter)
                .delayElement(OVERLAP)
                .subscribe(later -> guards.leaveToJobs(method.leadership()));
        end.subscribe(nothing -> {}, impossible -> {}, () -> {
            switching.dispose();
            cancelTimer.run();
            guards.removeJob(method.leadership());
        });
    }

    /**
     * Emits when this instance may enter the job in the group's memory. An owner without the memory runs firings and claims none. If the
     * group knew the job meanwhile, the next owner would make those firings up. So only an instance that has led enters the job.
     */
    private Mono<Boolean> mayEnter(String name) {
        if (!othersMayNotClaim) {
            return Mono.just(true);
        }
        Flux<Boolean> leads = Flux.defer(() -> name.isEmpty()
                ? leadership.changes().map(Leadership::leading)
                : coordination.leadership(name).whileLeader(grant -> Mono.just(true)));
        return leads.filter(now -> now).next().retryWhen(Retry.fixedDelay(Long.MAX_VALUE, FIRST_PAUSE));
    }

    /** A planned handover waits for the open run, and must not meet the next. */
    private Flux<Boolean> leadsAndTakesCalls(Guard guard) {
        return Flux.combineLatest(
                        Flux.defer(leadership::changes).map(Leadership::leading).concatWithValues(false),
                        guard.calls().taking(),
                        (leads, takes) -> leads && takes)
                .distinctUntilChanged();
    }
}
