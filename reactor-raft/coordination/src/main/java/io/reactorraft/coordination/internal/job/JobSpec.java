package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.JobTurn;
import io.reactorraft.coordination.Schedule;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;

/**
 * The settings of one job, copied from the application's {@code Job}. That public class hides most of its settings from
 * other packages, so this package reads the copy.
 *
 * @param pace the fixed rate or delay, or null if the schedule is a calendar
 * @param leadership the named leadership whose holder owns the job, if {@code owns} is null
 * @param owns emits whether this instance owns the job, or is null if the named leadership decides
 * @param ready emits whether this instance can run the job
 * @param stop ends the job on this instance after its open run, by emitting or completing
 * @param turns reserves a thread for each run
 * @param latenessMillis how late a firing may begin before it counts as missed
 * @param maxRepeats how often a broken-off run is repeated
 * @param maxRetries how often a failed run is retried
 * @param retryMillis the pause before each retry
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

    /** A fixed delay, which counts from the end of a run, if {@code fromEnd} is true. Otherwise a fixed rate. */
    public record Pace(Duration length, Duration initialDelay, boolean fromEnd) {}
}
