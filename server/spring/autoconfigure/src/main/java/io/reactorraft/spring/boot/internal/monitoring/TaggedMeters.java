package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The meters with one value of the tag {@code job.id}. Under the monitor of {@link JobMeters}. */
final class TaggedMeters {
    /** Prometheus has a label {@code job} of its own. */
    private static final String JOB_TAG = "job.id";

    private static final List<Kind> OUTCOMES =
            List.of(Kind.SUCCEEDED, Kind.FAILED, Kind.BROKEN_OFF, Kind.MERGED, Kind.MISSED, Kind.UNKNOWN, Kind.SKIPPED);

    private final MeterRegistry registry;
    private final String tag;
    private final Map<Kind, Counter> firings = new EnumMap<>(Kind.class);
    private final Map<String, Timer> timers = new HashMap<>();
    private @Nullable Gauge gauge;
    private volatile double overdueSeconds;
    private int jobs;
    private Instant lastUse = Instant.MAX;

    /** A counter has to be seen at zero, or its first increase is lost. */
    TaggedMeters(MeterRegistry registry, String tag) {
        this.registry = registry;
        this.tag = tag;
        OUTCOMES.forEach(outcome -> firings.put(
                outcome,
                Counter.builder("raft.job.firings")
                        .description("Firings of a job that this instance dealt with")
                        .tags(JOB_TAG, tag, "outcome", outcome.name().toLowerCase(Locale.ROOT))
                        .register(registry)));
    }

    void addJob() {
        if (jobs++ == 0) {
            overdueSeconds = 0;
            gauge = Gauge.builder("raft.job.overdue", this, meters -> meters.overdueSeconds)
                    .description("Seconds for which the job has been overdue, read from the group every 10 s")
                    .baseUnit("seconds")
                    .tag(JOB_TAG, tag)
                    .register(registry);
        }
    }

    /** The gauge goes at once: the alert takes the least value of all instances. */
    void removeJob(Instant now) {
        lastUse = now;
        if (--jobs == 0 && gauge != null) {
            registry.remove(gauge);
        }
    }

    boolean removeIfUnusedSince(Instant time) {
        boolean isUnused = jobs == 0 && !lastUse.isAfter(time);
        if (isUnused) {
            firings.values().forEach(registry::remove);
            timers.values().forEach(registry::remove);
        }
        return isUnused;
    }

    void overdue(double seconds) {
        overdueSeconds = seconds;
    }

    void record(JobEvent event) {
        Counter counter = firings.get(event.kind());
        if (counter != null) {
            counter.increment((double) event.count());
        }
        switch (event.kind()) {
            case BEGAN -> time("raft.job.lateness", "Time from a firing until its run begins", event);
            case SUCCEEDED, FAILED -> time("raft.job.runs", "Duration of the runs that completed or threw", event);
            case WAITED ->
                time("raft.job.waits", "Time that a new owner waits for the open run of an earlier owner", event);
            default -> {}
        }
    }

    private void time(String name, String description, JobEvent event) {
        timers.computeIfAbsent(
                        name,
                        first -> Timer.builder(name)
                                .description(description)
                                .tag(JOB_TAG, tag)
                                .register(registry))
                .record(event.duration());
    }
}
