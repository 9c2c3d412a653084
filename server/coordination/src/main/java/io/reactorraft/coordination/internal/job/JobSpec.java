package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.JobTurn;
import io.reactorraft.coordination.Schedule;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;

/**
 * All that the application has said of a job.
 *
 * @param pace null: the firings are times of the calendar
 * @param owns null: whoever has the leadership owns the job
 */
public record JobSpec(
        String id,
        Schedule schedule,
        @Nullable Pace pace,
        String leadership,
        @Nullable Publisher<Boolean> owns,
        Publisher<Boolean> ready,
        Publisher<?> stop,
        Supplier<? extends JobTurn> turns,
        long latenessMillis,
        Optional<Duration> timeout,
        int maxRepeats,
        int maxRetries,
        long retryMillis) {

    /** A fixed delay, which counts from the end of a run, or a fixed rate. */
    public record Pace(Duration length, Duration initialDelay, boolean fromEnd) {}
}
