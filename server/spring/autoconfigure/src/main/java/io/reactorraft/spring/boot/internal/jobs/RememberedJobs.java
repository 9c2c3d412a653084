package io.reactorraft.spring.boot.internal.jobs;

import io.micrometer.observation.ObservationRegistry;
import io.reactorraft.Leadership;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.internal.leadership.Campaign;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import io.reactorraft.spring.boot.internal.runs.JobThreads;
import io.reactorraft.spring.boot.internal.schedules.ScheduledMethod;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Turns each scheduled {@link io.reactorraft.spring.LeaderOnly} method into a job of the coordination, so that each
 * firing begins at most once and a missed firing is made up. {@link JobSchedulingProcessor} supplies the methods. This
 * class decides when this instance owns a job, on which scheduler the job runs, and when it ends. Then it hands the job
 * to {@link RunningJobs}. Thread-safe.
 */
public final class RememberedJobs {
    /**
     * How long the guard and the job both campaign for a named leadership. The job joins the campaign on another
     * thread. If the guard withdrew before that, this instance would give the leadership up.
     */
    private static final Duration OVERLAP = Duration.ofSeconds(1);

    private final RunningJobs jobs;
    private final LeaderGuards guards;
    private final boolean registersAsOwner;
    private final Interruptions interruptions;

    /** The schedulers, by the attribute {@code scheduler} of {@code @Scheduled}. */
    private final Map<String, Pool> byQualifier = new ConcurrentHashMap<>();

    /**
     * The threads of one of the application's schedulers.
     *
     * @param works completes once the scheduler has run a task. A {@code NoOpTaskScheduler} never does, and its
     *     instance must not own jobs that it would never run
     */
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
     * @param registersAsOwner whether this instance registers a job only once it has owned the job
     */
    public RememberedJobs(
            RunningJobs jobs, LeaderGuards guards, boolean registersAsOwner, Interruptions interruptions) {
        this.jobs = jobs;
        this.guards = guards;
        this.registersAsOwner = registersAsOwner;
        this.interruptions = interruptions;
    }

    /**
     * Starts the job of one method. The job ends at a shutdown, or when Spring cancels the method's task.
     *
     * @param inZone creates the job, given the time zone of its scheduler
     */
    void start(ScheduledMethod method, Function<ZoneId, Job> inZone, ScheduledTaskRegistrar spring) {
        TaskScheduler scheduler = Objects.requireNonNull(spring.getScheduler());
        Executor executor = method.executor(scheduler);
        Pool pool = byQualifier.computeIfAbsent(method.scheduler(), first -> Pool.of(executor));
        Job job = inZone.apply(method.clock(scheduler).getZone());
        String name = guards.nameOf(method.leadership());
        HeldLeadership leadership = guards.of(method.leadership());
        Campaign campaign = guards.campaignOf(method.leadership());
        if (campaign != null) {
            campaign.shareWithJobs();
        }
        Mono<Void> canRun = guards.ready().then(pool.works);
        Mono<Void> end =
                Mono.firstWithSignal(leadership.closing(), method.handle().cancelled());
        Mono<Void> mayRegister = mayRegister(campaign).takeUntilOther(end).cache();

        // A job without a name follows the group's leader. Any other job follows its named leadership.
        Job owned = campaign == null
                ? job.ownedWhile(leadsAndTakesCalls(leadership)).readyWhile(canRun.thenReturn(true))
                : job.ownedBy(name)
                        .readyWhile(canRun.thenMany(guards.placement().fit(name)));
        ThreadTurn.Place place =
                new ThreadTurn.Place(pool.threads, leadership, interruptions, method.method(), () -> true);
        JobWork work = work(job.id(), method, campaign, spring.getObservationRegistry());
        guards.awaitAtShutdown(jobs.run(owned, place, () -> work, mayRegister, end));
        canRun.then(guards.placement().offering(name, job.id())).or(end).subscribe();
        if (campaign != null) {
            // Leave the campaign to the job, since the guard's own campaign would keep the leadership from moving.
            Mono.when(mayRegister, canRun)
                    .then(Mono.delay(OVERLAP))
                    .then(campaign.leaveToJob())
                    .or(end)
                    .subscribe();
        }
    }

    /**
     * Returns the work of a method. The coordination cancels a run whose session is lost. A publisher that begins under
     * the group's leadership is also cancelled when this instance steps down.
     */
    private JobWork work(
            String id,
            ScheduledMethod method,
            @Nullable Campaign campaign,
            @Nullable ObservationRegistry observations) {
        ReactiveMethod reactive = ReactiveMethod.of(method, observations);
        if (reactive == null) {
            return new JobWork.Blocking(method.task().getRunnable());
        }
        Flux<?> call = JobWork.logged(id, reactive.call());
        return new JobWork.Reactive(campaign == null ? JobWork.within(guards.terms()::guardRun, call) : call);
    }

    /**
     * Completes when this instance may register the job in the group's memory. During a rollout that begins to record
     * the job, an old owner runs firings without claiming them. If the group knew the job meanwhile, the next owner
     * would run those firings again.
     */
    private Mono<Void> mayRegister(@Nullable Campaign campaign) {
        if (!registersAsOwner) {
            return Mono.empty();
        }
        return campaign == null
                ? guards.terms()
                        .changes()
                        .filter(Leadership::leading)
                        .next()
                        .switchIfEmpty(Mono.never())
                        .then()
                : campaign.hasLed();
    }

    /**
     * Emits whether this instance owns the jobs of the group's leader. Ownership ends as soon as a planned handover
     * begins, because the handover waits for the open run, and no further run may start.
     */
    private Flux<Boolean> leadsAndTakesCalls(HeldLeadership leadership) {
        return Flux.combineLatest(
                        guards.terms().changes().map(Leadership::leading).concatWithValues(false),
                        leadership.taking(),
                        (leads, takes) -> leads && takes)
                .distinctUntilChanged();
    }
}
