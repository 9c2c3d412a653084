package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.placement.JobList;
import io.reactorraft.spring.boot.internal.jobs.JobListener;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Counts what becomes of the firings that this instance owns, and measures how long each of its jobs is overdue, whoever owns it. Thread-safe. */
public final class JobMeters implements JobListener {
    /** The tag of all jobs beyond the limit. */
    static final String OTHERS = "(others)";

    static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    /** The counters of a job that has ended stay for a last scrape. */
    static final Duration LAST_SCRAPE = Duration.ofMinutes(2);

    private final MeterRegistry registry;
    private final Mono<JobList> list;
    private final int maxTags;
    private final Map<String, Watched> jobs = new HashMap<>();
    private final Map<String, TaggedMeters> byTag = new HashMap<>();
    private final Disposable.Swap polling = Disposables.swap();

    private record Watched(DueTime due, TaggedMeters meters) {}

    /**
     * Registers nothing yet.
     *
     * @param list is incomplete while the group has no memory
     * @param maxTags so many jobs have meters of their own
     */
    public JobMeters(MeterRegistry registry, Mono<JobList> list, int maxTags) {
        this.registry = registry;
        this.list = list;
        this.maxTags = maxTags;
    }

    @Override
    public synchronized void started(Job job) {
        if (jobs.isEmpty()) {
            polling.update(Flux.interval(POLL_INTERVAL)
                    .onBackpressureDrop()
                    .concatMap(
                            tick -> list.timeout(POLL_INTERVAL)
                                    .doOnNext(this::learn)
                                    .onErrorComplete()
                                    .doOnTerminate(this::measure),
                            0)
                    .subscribe());
        }
        Watched before = jobs.get(job.id());
        jobs.put(job.id(), new Watched(new DueTime(job, now()), before == null ? use(job.id()) : before.meters));
    }

    private TaggedMeters use(String id) {
        boolean hasRoom = byTag.size() - (byTag.containsKey(OTHERS) ? 1 : 0) < maxTags;
        TaggedMeters meters = byTag.computeIfAbsent(
                hasRoom || byTag.containsKey(id) ? id : OTHERS, tag -> new TaggedMeters(registry, tag));
        meters.addJob();
        return meters;
    }

    @Override
    public synchronized void ended(Job job) {
        Watched watched = jobs.remove(job.id());
        if (watched != null) {
            watched.meters.removeJob(now());
        }
        if (jobs.isEmpty()) {
            polling.update(null);
        }
    }

    @Override
    public synchronized void happened(JobEvent event) {
        Watched watched = jobs.get(event.job());
        if (watched != null) {
            watched.meters.record(event);
        }
    }

    private synchronized void learn(JobList listed) {
        Instant now = now();
        jobs.forEach((id, watched) -> {
            JobStatus status = listed.byId().get(id);
            if (status == null) {
                watched.due.unlisted(!listed.isComplete(), now);
            } else {
                watched.due.listed(status, now);
            }
        });
    }

    private synchronized void measure() {
        Instant now = now();
        Map<TaggedMeters, Double> longest = new HashMap<>();
        jobs.values().forEach(job -> longest.merge(job.meters, job.due.overdueSeconds(now), Math::max));
        longest.forEach(TaggedMeters::overdue);
        byTag.values().removeIf(meters -> meters.removeIfUnusedSince(now.minus(LAST_SCRAPE)));
    }

    private Instant now() {
        return Instant.ofEpochMilli(registry.config().clock().wallTime());
    }
}
