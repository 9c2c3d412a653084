package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.CoordinationAdmin.Listing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.boot.internal.jobs.JobListener;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Measures how long each job of this instance is overdue, whoever owns it. While the group does not answer, the last known firing counts
 * as not begun: without a majority, no job runs. Thread-safe.
 */
public final class OverdueJobs implements JobListener {
    static final Duration LOOK = Duration.ofSeconds(10);

    private final MeterRegistry registry;
    private final Mono<Listing<JobStatus>> list;
    private final Map<String, Watched> jobs = new HashMap<>();
    private final Disposable.Swap looking = Disposables.swap();

    private final class Watched {
        private final Gauge gauge;
        private @Nullable Instant due;
        private volatile double overdueSeconds;

        Watched(Job job) {
            due = job.schedule().next(now());
            gauge = Gauge.builder("raft.job.overdue", this, watched -> watched.overdueSeconds)
                    .description("Time since a firing is due that has not begun; 0 for a paused job")
                    .baseUnit("seconds")
                    .tag(JobMeters.JOB_TAG, job.id())
                    .register(registry);
        }
    }

    public OverdueJobs(MeterRegistry registry, Mono<Listing<JobStatus>> list) {
        this.registry = registry;
        this.list = list;
    }

    @Override
    public synchronized void started(Job job) {
        if (jobs.isEmpty()) {
            looking.update(Flux.interval(LOOK)
                    .onBackpressureDrop()
                    .concatMap(
                            tick -> list.timeout(LOOK)
                                    .doOnNext(this::learn)
                                    .onErrorComplete()
                                    .doOnTerminate(this::measure),
                            0)
                    .subscribe());
        }
        jobs.computeIfAbsent(job.id(), id -> new Watched(job));
    }

    @Override
    public synchronized void ended(Job job) {
        Watched watched = jobs.remove(job.id());
        if (watched != null) {
            registry.remove(watched.gauge);
        }
        if (jobs.isEmpty()) {
            looking.update(null);
        }
    }

    @Override
    public void happened(JobEvent event) {
        // Only the owner hears events, and a job without an owner matters most.
    }

    /** A job that the group does not list runs without the memory so far, or lies beyond the end of the list. */
    private synchronized void learn(Listing<JobStatus> listing) {
        Map<String, JobStatus> known = listing.items().stream().collect(Collectors.toMap(JobStatus::id, job -> job));
        jobs.forEach((id, watched) -> {
            JobStatus status = known.get(id);
            watched.due = status == null || status.paused() ? null : status.nextFiring();
        });
    }

    private synchronized void measure() {
        long now = now().toEpochMilli();
        for (Watched job : jobs.values()) {
            job.overdueSeconds = job.due == null ? 0 : Math.max(0, now - job.due.toEpochMilli()) / 1000.0;
        }
    }

    private Instant now() {
        return Instant.ofEpochMilli(registry.config().clock().wallTime());
    }
}
