package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.spring.boot.internal.jobs.JobListener;
import java.util.List;
import java.util.Locale;

/** Counts what becomes of the firings that this instance owns. Thread-safe. */
public final class JobMeters implements JobListener {
    /** Prometheus has a label {@code job} of its own. */
    static final String JOB_TAG = "job.id";

    private static final List<Kind> OUTCOMES =
            List.of(Kind.SUCCEEDED, Kind.FAILED, Kind.BROKEN_OFF, Kind.MERGED, Kind.MISSED, Kind.UNKNOWN, Kind.SKIPPED);

    private final MeterRegistry registry;

    public JobMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** A counter has to be seen at zero, or its first increase is lost. */
    @Override
    public void started(Job job) {
        OUTCOMES.forEach(outcome -> firings(job.id(), outcome));
    }

    @Override
    public void ended(Job job) {
        // The counters stay for the last scrape.
    }

    @Override
    public void happened(JobEvent event) {
        if (OUTCOMES.contains(event.kind())) {
            firings(event.job(), event.kind()).increment((double) event.count());
        }
        switch (event.kind()) {
            case BEGAN -> time("raft.job.lateness", "Time from a firing until its run begins", event);
            case SUCCEEDED, FAILED -> time("raft.job.runs", "Duration of the runs that completed or threw", event);
            case WAITED ->
                time("raft.job.waits", "Time that a new owner waits for the open run of an earlier owner", event);
            default -> {}
        }
    }

    private Counter firings(String job, Kind outcome) {
        return Counter.builder("raft.job.firings")
                .description("Firings of a job that this instance dealt with")
                .tags(JOB_TAG, job, "outcome", outcome.name().toLowerCase(Locale.ROOT))
                .register(registry);
    }

    private void time(String name, String description, JobEvent event) {
        Timer.builder(name)
                .description(description)
                .tag(JOB_TAG, event.job())
                .register(registry)
                .record(event.duration());
    }
}
