package io.reactorraft.spring.boot.internal.jobs;

import io.micrometer.observation.ObservationRegistry;
import io.reactorraft.Leadership;
import io.reactorraft.coordination.Job;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.leader.JobOffer;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards.Guard;
import io.reactorraft.spring.boot.internal.leader.NamedStanding;
import io.reactorraft.spring.boot.internal.leader.RunLeadership;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import io.reactorraft.spring.boot.internal.runs.JobThreads;
import io.reactorraft.spring.boot.internal.schedules.ScheduledMethod;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Has the coordination run the scheduled {@link io.reactorraft.spring.LeaderOnly} methods, once for each firing. Each job has a timer, too,
 * which runs the job until all members can remember jobs. Thread-safe.
 */
public final class RememberedJobs {
    /** The job joins the candidacy of its guard on another thread. If the guard left before, the leadership would be given up. */
    private static final Duration OVERLAP = Duration.ofSeconds(1);

    private final RunningJobs jobs;
    private final RaftLeadership leadership;
    private final LeaderGuards guards;
    private final JobMemoryProbe memory;
    private final boolean othersMayNotClaim;
    private final Interruptions interruptions;
    private final Map<String, Pool> byQualifier = new ConcurrentHashMap<>();

    /** @param works completes once the scheduler has run a task, which {@code NoOpTaskScheduler} never does */
    private record Pool(JobThreads threads, Mono<Void> works) {
        static Pool of(Executor scheduler) {
            JobThreads threads = new JobThreads(scheduler);
            Sinks.Empty<Void> works = Sinks.empty();
            threads.add(works::tryEmitEmpty);
            return new Pool(threads, works.asMono());
        }
    }

    /**
     * Starts no job yet.
     *
     * @param remembers asks the group whether it remembers jobs, and never gives a stale false
     * @param othersMayNotClaim whether other instances may have the memory switched off, as in the rollout that switches it on
     */
    public RememberedJobs(
            RunningJobs jobs,
            RaftLeadership leadership,
            LeaderGuards guards,
            Mono<Boolean> remembers,
            boolean othersMayNotClaim,
            Interruptions interruptions) {
        this.jobs = jobs;
        this.leadership = leadership;
        this.guards = guards;
        this.memory = new JobMemoryProbe(remembers);
        this.othersMayNotClaim = othersMayNotClaim;
        this.interruptions = interruptions;
    }

    /** @param inZone makes the job, for the zone of its scheduler */
    void start(ScheduledMethod method, Function<ZoneId, Job> inZone, ScheduledTaskRegistrar spring) {
        TaskScheduler scheduler = Objects.requireNonNull(spring.getScheduler());
        Executor executor = method.executor(scheduler);
        Pool pool = byQualifier.computeIfAbsent(method.scheduler(), first -> Pool.of(executor));
        Job job = inZone.apply(method.clock(scheduler).getZone());
        String name = guards.nameOf(method.leadership());
        Guard guard = name.isEmpty()
                ? guards.of("")
                : guards.addJob(
                        method.leadership(),
                        new MovableLeadership(jobs.coordination().leadership(name)));
        NamedStanding standing = guard.standing();
        Mono<Void> canRun = guards.ready().then(pool.works);
        Mono<Void> end =
                Mono.firstWithSignal(guard.calls().closing(), method.handle().cancelled());
        Mono<Void> mayEnter = mayEnter(standing).takeUntilOther(end).cache();

        AtomicInteger timerRuns = new AtomicInteger();
        Disposable timer = method.timer(scheduler, () -> runUnlessRemembered(method, guard, timerRuns));
        Mono<Void> remembered = memory.begun(guard.calls().closing());
        remembered.or(end).doFinally(signal -> timer.dispose()).subscribe();

        Job owned = standing == null
                ? job.ownedWhile(leadsAndTakesCalls(guard)).readyWhile(canRun.thenReturn(true))
                : job.ownedBy(name).readyWhile(canRun.thenMany(standing.fit()));
        ThreadTurn.Place place = new ThreadTurn.Place(
                pool.threads, guard.calls(), interruptions, method.method(), () -> timerRuns.get() == 0);
        JobWork work = work(job.id(), method, guard, spring.getObservationRegistry());
        guards.awaitAtShutdown(jobs.run(owned, place, () -> work, mayEnter, end));
        canRun.then(guards.offering(new JobOffer.Item(name, job.id()))).or(end).subscribe();
        if (standing != null) {
            Mono.when(remembered, mayEnter, canRun)
                    .then(Mono.delay(OVERLAP))
                    .then(standing.leaveToJob())
                    .or(end)
                    .subscribe();
        }
    }

    /** The group is asked at each firing: once its memory has begun, the firing will be claimed, after the timer's last run. */
    private void runUnlessRemembered(ScheduledMethod method, Guard guard, AtomicInteger timerRuns) {
        timerRuns.incrementAndGet();
        try {
            if (guard.leadership().isHeld() && memory.isMissing()) {
                method.task().getRunnable().run();
            }
        } finally {
            timerRuns.decrementAndGet();
        }
    }

    /** The coordination cancels a run whose session is lost. A publisher that begins on the group's leader also ends if that steps down. */
    private JobWork work(String id, ScheduledMethod method, Guard guard, @Nullable ObservationRegistry observations) {
        ReactiveMethod reactive = ReactiveMethod.of(method, observations);
        if (reactive == null) {
            return new JobWork.Blocking(method.task().getRunnable());
        }
        Flux<?> call = JobWork.logged(id, reactive.call());
        return new JobWork.Reactive(Mono.defer(() -> {
            UnaryOperator<Flux<Object>> untilLoss =
                    guard.standing() == null ? RunLeadership.ofNewRun(leadership) : null;
            return untilLoss == null ? call.then() : JobWork.within(untilLoss, call);
        }));
    }

    /**
     * Completes when this instance may enter the job in the group's memory. An owner without the memory runs firings and claims none. If
     * the group knew the job meanwhile, the next owner would make those firings up. So only an instance that has led enters the job.
     */
    private Mono<Void> mayEnter(@Nullable NamedStanding standing) {
        if (!othersMayNotClaim) {
            return Mono.empty();
        }
        return standing == null
                ? Flux.defer(leadership::changes)
                        .filter(Leadership::leading)
                        .next()
                        .switchIfEmpty(Mono.never())
                        .then()
                : standing.candidate().hasLed();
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
