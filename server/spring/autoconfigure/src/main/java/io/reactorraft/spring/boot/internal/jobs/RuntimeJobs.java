package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import io.reactorraft.spring.boot.RaftJobs;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import io.reactorraft.spring.boot.internal.runs.JobThreads;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * Implements {@link RaftJobs}, by which the application adds, changes and removes jobs at run time, such as one job for
 * each tenant. The jobs go to the coordination through {@link RunningJobs}. By default each job has its own named
 * leadership, so the jobs spread over the instances.
 *
 * <p>The runs have their own thread pool, so they may block and need no {@code @EnableScheduling}. No firing is claimed
 * while the context is stopped. Thread-safe.
 */
public final class RuntimeJobs implements RaftJobs, SmartLifecycle, DisposableBean {
    /** The limit on jobs, which equals the number of jobs that a group remembers. */
    static final int MAX_JOBS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeJobs.class);
    private static final long IDLE_SECONDS = 90;

    private final RunningJobs running;
    private final @Nullable LeaderGuards guards;
    private final Flux<Boolean> ready;
    private final ThreadPoolExecutor pool;
    private final Sinks.Many<Boolean> started = Sinks.many().replay().latestOrDefault(true);
    private final ThreadTurn.Place place;
    private final Map<String, Registration> byId = new HashMap<>();

    /** The pending requests that the group forget a removed job. Scheduling the id again cancels its request. */
    private final Map<String, Disposable> forgetting = new ConcurrentHashMap<>();

    private volatile boolean isStarted = true;

    /** A scheduled job. Completing {@code end} asks the job to end, and {@code ended} completes after its last run. */
    private record Registration(Job job, AtomicReference<JobWork> work, Sinks.Empty<Void> end, Mono<Void> ended) {}

    /**
     * Starts no thread yet.
     *
     * @param guards lets a shutdown wait for the runs, or is null if Raft is switched off
     */
    public RuntimeJobs(
            RunningJobs running,
            @Nullable LeaderGuards guards,
            Mono<Void> ready,
            int threads,
            BooleanSupplier shutsDown) {
        this.running = running;
        this.guards = guards;
        this.ready = ready.thenMany(started.asFlux());
        CustomizableThreadFactory factory = new CustomizableThreadFactory("raft-job-");
        factory.setDaemon(true);
        // The queue has one task for each job at most.
        this.pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        HeldLeadership calls = guards == null
                ? new HeldLeadership(HeldLeadership.Feed.NONE, LeaderThreads.shared(), ready)
                : guards.ofRuntimeJobs();
        // Interrupt the runs once the shutdown stops waiting for them. But a job that closes the context must not
        // interrupt its own shutdown.
        calls.overdue()
                .then(Mono.defer(() -> calls.isInside(Context.empty())
                        ? Mono.empty()
                        : LeaderThreads.shared().after(Mono.empty()).doOnSuccess(now -> pool.shutdownNow())))
                .subscribe();
        this.place = new ThreadTurn.Place(
                new JobThreads(task -> {
                    var _ = pool.submit(task);
                }),
                calls,
                new Interruptions(shutsDown, pool::isShutdown),
                null,
                this::isRunning);
    }

    @Override
    public void schedule(Job job, Runnable work) {
        Objects.requireNonNull(work, "work");
        put(job, new JobWork.Blocking(() -> {
            try {
                work.run();
            } catch (Throwable failure) {
                JobWork.log(job.id(), failure);
                throw failure;
            }
        }));
    }

    @Override
    public void schedule(Job job, Publisher<?> work) {
        put(job, new JobWork.Reactive(JobWork.logged(job.id(), work)));
    }

    private synchronized void put(Job job, JobWork work) {
        Registration before = byId.get(job.id());
        if (before != null && before.job.equals(job)) {
            // The settings are unchanged, so the job goes on, and its next run takes the new work.
            before.work.set(work);
            return;
        }
        if (before == null && byId.size() >= MAX_JOBS) {
            throw new IllegalStateException(
                    "this instance has " + MAX_JOBS + " jobs, and a group remembers no more: remove some");
        }
        if (before != null) {
            before.end.tryEmitEmpty();
        }
        forgetting.getOrDefault(job.id(), Disposables.disposed()).dispose();
        AtomicReference<JobWork> latest = new AtomicReference<>(work);
        Sinks.Empty<Void> end = Sinks.empty();
        Mono<Void> ended = running.run(
                job.readyWhile(ready),
                place,
                () -> Objects.requireNonNull(latest.get()),
                Mono.empty(),
                end.asMono().or(place.calls().closing()));
        byId.put(job.id(), new Registration(job, latest, end, ended));
        if (guards != null) {
            guards.awaitAtShutdown(ended);
        }
    }

    @Override
    public synchronized boolean remove(String id) {
        Registration registration = byId.remove(id);
        if (registration == null) {
            return false;
        }
        registration.end.tryEmitEmpty();
        // The group may forget only a job that has its own leadership, because only that leadership shows whether
        // another instance still has the job. A removal during a shutdown is a clean-up, and the job is still wanted.
        if (registration.job.ownedBy(id).equals(registration.job)
                && isStarted
                && !place.interruptions().shutsDown().getAsBoolean()) {
            forgetAfterItsEnd(id, registration);
        }
        return true;
    }

    private void forgetAfterItsEnd(String id, Registration registration) {
        Disposable.Swap request = Disposables.swap();
        forgetting.put(id, request);
        request.update(registration
                .ended
                .then(Mono.defer(() -> running.coordination().admin().forget(id)))
                .doFinally(signal -> forgetting.remove(id, request))
                .subscribe(
                        isForgotten -> {},
                        failed -> LOG.info(
                                "The group keeps the removed job '{}' for 7 days: {}", id, failed.getMessage())));
    }

    @Override
    public synchronized Set<String> ids() {
        return Set.copyOf(byId.keySet());
    }

    @Override
    public Mono<Void> fire(Firing firing) {
        return ThreadFiring.within(firing, Mono.defer(() -> workOf(firing.job())))
                .then();
    }

    private synchronized Mono<Void> workOf(String id) {
        Registration registration = byId.get(id);
        JobWork work = registration == null ? null : registration.work.get();
        if (work instanceof JobWork.Blocking blocking) {
            return Mono.fromRunnable(blocking.task());
        }
        return work instanceof JobWork.Reactive reactive
                ? Flux.from(reactive.publisher()).then()
                : Mono.error(new IllegalArgumentException(
                        "RaftJobs has no job '" + id + "'. Fire a @Scheduled method with CurrentFiring.runWith"));
    }

    @Override
    public void destroy() {
        place.calls().close();
        place.calls().cancelPublishers();
        pool.shutdownNow();
    }

    @Override
    public synchronized void start() {
        isStarted = true;
        started.tryEmitNext(true);
    }

    /**
     * Suspends the jobs until the next start. Spring also stops the context of a test while that context is unused.
     */
    @Override
    public synchronized void stop() {
        isStarted = false;
        started.tryEmitNext(false);
    }

    /** Waits for open runs only if Raft is switched off. Otherwise the shutdown of the node or the client waits. */
    @Override
    public void stop(Runnable callback) {
        stop();
        boolean waits = guards == null && !place.calls().isInside(Context.empty());
        (waits ? place.calls().idle() : Mono.empty())
                .doFinally(signal -> callback.run())
                .subscribe();
    }

    @Override
    public boolean isRunning() {
        return isStarted;
    }
}
