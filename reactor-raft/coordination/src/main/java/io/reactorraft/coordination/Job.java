package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.rules.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The definition of a job, for {@link Coordination#schedule}. It is immutable: each method that sets an option returns
 * a changed copy.
 */
public final class Job {
    /** The maximum length of a job id, in characters. */
    public static final int MAX_ID = 400;

    /** The maximum number of times that a run can be repeated after it was aborted, for example by a crash. */
    public static final int MAX_REPEATS = 10;

    /** The maximum number of times that a run can be retried after an error or a timeout. */
    public static final int MAX_RETRIES = 100;

    /** How late a firing may start by default. An hour outlasts a deployment, but does not move a nightly job into the day. */
    private static final Duration DEFAULT_LATENESS = Duration.ofHours(1);

    /** The lowest limit for lateness. Every run starts slightly late, so a lower limit would report normal firings as missed. */
    private static final Duration MIN_LATENESS = Duration.ofSeconds(1);

    private static final Duration ANY_LATENESS = Duration.ofDays(1_000 * 365L);

    /** The longest timeout of a run. Timers count in nanoseconds, so a much longer timeout would overflow. */
    private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365L);

    private final String id;
    private final Schedule schedule;
    private final Ownership ownership;
    private final Hooks hooks;
    private final Times times;
    private final Attempts attempts;

    /** Decides which instance runs the job: one on which {@code given} emits true or, if that is null, the named leadership's holder. */
    record Ownership(String leadership, @Nullable Publisher<Boolean> given) {}

    /** The signals and callbacks that tie the job to its instance. */
    record Hooks(Publisher<Boolean> ready, Publisher<?> stop, Supplier<? extends JobTurn> turns) {
        private static final Hooks NONE = new Hooks(Mono.just(true), Flux.never(), () -> () -> Mono.just(true));
    }

    private record Times(Duration lateness, @Nullable Duration timeout) {}

    private record Attempts(int repeats, int retries, Duration retryDelay) {}

    private Job(String id, Schedule schedule, Ownership ownership, Hooks hooks, Times times, Attempts attempts) {
        this.id = id;
        this.schedule = schedule;
        this.ownership = ownership;
        this.hooks = hooks;
        this.times = times;
        this.attempts = attempts;
    }

    /**
     * Creates a job that runs on the instance that holds the leadership named {@code id}, called the job's
     * <em>owner</em>.
     *
     * @param id the job's id in the group. It has 1 to {@link #MAX_ID} characters and must be the same on all instances
     */
    public static Job of(String id, Schedule schedule) {
        requireLength("the id of a job", id, MAX_ID);
        requireLength("the description of a schedule", schedule.description(), Limits.MAX_JOB_TEXT);
        Duration lateness = schedule instanceof Interval ? ANY_LATENESS : DEFAULT_LATENESS;
        return new Job(
                id,
                schedule,
                new Ownership(id, null),
                Hooks.NONE,
                new Times(lateness, null),
                new Attempts(0, 0, Duration.ZERO));
    }

    /**
     * Runs the job on the instance that holds the given named leadership. Several jobs may share a leadership. To balance the load, the
     * leadership moves to an instance that holds at least two fewer leaderships. It does not move while one of its jobs is running, or
     * while the holder runs {@link Election#whileLeader} for the same name.
     */
    public Job ownedBy(String leadership) {
        requireLength("the name of a leadership", leadership, Limits.MAX_NAME);
        return new Job(id, schedule, new Ownership(leadership, null), hooks, times, attempts);
    }

    /**
     * Makes this instance the job's owner while the publisher's latest value is true. An example is
     * {@code node.leadership().map(Leadership::leading)}. After false, the instance starts no more firings, but a run
     * in progress continues. Even if two instances both see true, each firing runs only once. When the publisher
     * completes, the job stops as described in {@link #until}.
     */
    public Job ownedWhile(Publisher<Boolean> owns) {
        return new Job(id, schedule, new Ownership(id, owns), hooks, times, attempts);
    }

    /**
     * Stops the job gracefully on this instance when the publisher emits or completes. The instance starts no more firings, waits for a run
     * in progress, records its outcome, and releases the job's named leadership. The Flux of {@link Coordination#schedule} then completes.
     */
    public Job until(Publisher<?> signal) {
        return with(new Hooks(hooks.ready, signal, hooks.turns));
    }

    /**
     * Lets this instance own the job only while the publisher's latest value is true. The job is registered in the group even before that,
     * so firings missed in the meantime run later. After false, the instance finishes a run in progress and then releases the job's named
     * leadership.
     */
    public Job readyWhile(Publisher<Boolean> ready) {
        return with(new Hooks(ready, hooks.stop, hooks.turns));
    }

    /**
     * Makes each firing wait until a new {@link JobTurn} has reserved a thread, for work that runs in a thread pool.
     */
    public Job inTurns(Supplier<? extends JobTurn> turns) {
        return with(new Hooks(hooks.ready, hooks.stop, turns));
    }

    /**
     * Sets how late a firing may start before it is reported as missed instead. The default is one hour, or no limit
     * for a fixed delay or rate. Values below one second are treated as one second.
     */
    public Job maxLateness(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("the lateness of a job cannot be negative, got " + limit);
        }
        Duration atLeast = limit.compareTo(MIN_LATENESS) < 0 ? MIN_LATENESS : limit;
        return with(new Times(capped(atLeast), times.timeout));
    }

    /**
     * Sets the maximum duration of a run. A longer run is cancelled and immediately reported as failed with a
     * {@link java.util.concurrent.TimeoutException}. It still counts as in progress until the work has stopped or an
     * operator frees its lock. By default there is no limit.
     */
    public Job timeout(Duration limit) {
        if (limit.isNegative() || limit.isZero()) {
            throw new IllegalArgumentException("the timeout of a job must be more than zero, got " + limit);
        }
        return with(new Times(times.lateness, limit.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : limit));
    }

    /** Returns the maximum duration of a run, or empty if there is no limit. */
    public Optional<Duration> timeout() {
        return Optional.ofNullable(times.timeout);
    }

    /**
     * Sets how many times an aborted run is repeated, for example after a crash: from 0 (the default) to {@link #MAX_REPEATS}. For runs
     * that end with an error or a timeout, see {@link #retries(int, Duration)}.
     */
    public Job repeats(int times) {
        if (times < 0 || times > MAX_REPEATS) {
            throw new IllegalArgumentException("a run is repeated 0 to " + MAX_REPEATS + " times, got " + times);
        }
        return with(new Attempts(times, attempts.retries, attempts.retryDelay));
    }

    /**
     * Retries a run that ended with an error or a timeout. The retry starts after the delay, on the instance that owns the job at that
     * time. Later firings wait for the retries.
     *
     * @param times the maximum number of retries, from 0 (the default) to {@link #MAX_RETRIES}
     */
    public Job retries(int times, Duration delay) {
        if (times < 0 || times > MAX_RETRIES) {
            throw new IllegalArgumentException("a run is tried again 0 to " + MAX_RETRIES + " times, got " + times);
        }
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the delay of a retry cannot be negative, got " + delay);
        }
        return with(new Attempts(attempts.repeats, times, capped(delay)));
    }

    private Job with(Hooks changed) {
        return new Job(id, schedule, ownership, changed, times, attempts);
    }

    private Job with(Times changed) {
        return new Job(id, schedule, ownership, hooks, changed, attempts);
    }

    private Job with(Attempts changed) {
        return new Job(id, schedule, ownership, hooks, times, changed);
    }

    private static Duration capped(Duration time) {
        return time.compareTo(ANY_LATENESS) > 0 ? ANY_LATENESS : time;
    }

    public String id() {
        return id;
    }

    public Schedule schedule() {
        return schedule;
    }

    Ownership ownership() {
        return ownership;
    }

    Hooks hooks() {
        return hooks;
    }

    long latenessMillis() {
        return times.lateness.toMillis();
    }

    int maxRepeats() {
        return attempts.repeats;
    }

    int maxRetries() {
        return attempts.retries;
    }

    long retryMillis() {
        return attempts.retryDelay.toMillis();
    }

    private static void requireLength(String what, String text, int max) {
        if (text.isEmpty() || text.length() > max) {
            throw new IllegalArgumentException(what + " has 1 to " + max + " characters, got " + text.length());
        }
    }

    @Override
    public String toString() {
        return id + " (" + schedule.description() + ")";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Job job && fields().equals(job.fields());
    }

    @Override
    public int hashCode() {
        return fields().hashCode();
    }

    /** The values that define equality. A calendar schedule, such as cron, is compared by its description, as the group also does. */
    private List<Object> fields() {
        return List.of(
                id, schedule.isInterval() ? schedule : schedule.description(), ownership, hooks, times, attempts);
    }
}
