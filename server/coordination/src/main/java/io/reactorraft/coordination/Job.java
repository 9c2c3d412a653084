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
    /** Characters that an id may have. */
    public static final int MAX_ID = 400;

    /** How often a run that was broken off may be repeated. */
    public static final int MAX_REPEATS = 10;

    /** How often a run that has failed may be tried again. */
    public static final int MAX_RETRIES = 100;

    /** Longer than a deployment, and too short to move a night's work into the day. */
    private static final Duration DEFAULT_LATENESS = Duration.ofHours(1);

    /** Every run begins a little late. */
    private static final Duration MIN_LATENESS = Duration.ofSeconds(1);

    private static final Duration ANY_LATENESS = Duration.ofDays(1_000 * 365L);

    /** Timers count in nanoseconds. */
    private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365L);

    private final String id;
    private final Schedule schedule;
    private final Ownership ownership;
    private final Hooks hooks;
    private final Times times;
    private final Attempts attempts;

    /** @param given null: whoever has the leadership owns the job */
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
     * A job that is owned by whoever has the leadership named {@code id}.
     *
     * @param id by which the group remembers the job: 1 to {@link #MAX_ID} characters, the same on all instances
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
     * The job is owned by whoever has this leadership, which several jobs may share. The leadership moves to an instance that has at least
     * two fewer, while none of its jobs runs. It stays while {@link Election#whileLeader} of that name runs on its instance.
     */
    public Job ownedBy(String leadership) {
        requireLength("the name of a leadership", leadership, Limits.MAX_NAME);
        return new Job(id, schedule, new Ownership(leadership, null), hooks, times, attempts);
    }

    /**
     * This instance owns the job while the latest value is true, as with {@code node.leadership().map(Leadership::leading)}. After false
     * the instance claims no more firings, and an open run goes on. Two instances that both say true still run each firing once. When the
     * publisher completes, the job ends as with {@link #until}.
     */
    public Job ownedWhile(Publisher<Boolean> owns) {
        return new Job(id, schedule, new Ownership(id, owns), hooks, times, attempts);
    }

    /**
     * Ends the job on this instance in order, once the publisher emits or completes. The instance claims no more firings, lets an open run
     * end, records its outcome, and gives the leadership back. Then the Flux of {@link Coordination#schedule} completes.
     */
    public Job until(Publisher<?> signal) {
        return with(new Hooks(hooks.ready, signal, hooks.turns));
    }

    /**
     * This instance stands for the job only while the latest value is true. Before that, the group knows the job already, so firings are
     * made up. After false an open run goes on, and the instance then gives the leadership back.
     */
    public Job readyWhile(Publisher<Boolean> ready) {
        return with(new Hooks(ready, hooks.stop, hooks.turns));
    }

    /** For work that needs a thread of a pool: each firing is claimed only once a new turn has begun. */
    public Job inTurns(Supplier<? extends JobTurn> turns) {
        return with(new Hooks(hooks.ready, hooks.stop, turns));
    }

    /**
     * A firing that cannot begin within this time is reported as missed. Default: one hour, and no limit for a fixed delay or rate. Less
     * than a second counts as a second.
     */
    public Job maxLateness(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("the lateness of a job cannot be negative, got " + limit);
        }
        Duration atLeast = limit.compareTo(MIN_LATENESS) < 0 ? MIN_LATENESS : limit;
        return with(new Times(capped(atLeast), times.timeout));
    }

    /**
     * A run that takes longer is cancelled, and has failed with a {@link java.util.concurrent.TimeoutException}. That is reported at
     * once. The run stays open until the work has ended, or an operator frees its lock. Default: no limit.
     */
    public Job timeout(Duration limit) {
        if (limit.isNegative() || limit.isZero()) {
            throw new IllegalArgumentException("the timeout of a job must be more than zero, got " + limit);
        }
        return with(new Times(times.lateness, limit.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : limit));
    }

    /** How long a run may take; empty: no limit. */
    public Optional<Duration> timeout() {
        return Optional.ofNullable(times.timeout);
    }

    /** A run that was broken off is repeated, up to so many times: 0, the default, to {@link #MAX_REPEATS}. A run that failed is not. */
    public Job repeats(int times) {
        if (times < 0 || times > MAX_REPEATS) {
            throw new IllegalArgumentException("a run is repeated 0 to " + MAX_REPEATS + " times, got " + times);
        }
        return with(new Attempts(times, attempts.retries, attempts.retryDelay));
    }

    /**
     * A run that has failed is tried again after the delay, by whoever owns the job then. Later firings wait for the retries. The group
     * goes on to version 3 of its rules for this, which members of release 0.4 do not know.
     *
     * @param times 0, the default, to {@link #MAX_RETRIES}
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

    /** The group knows a calendar by its description, too. */
    private List<Object> fields() {
        return List.of(
                id, schedule.isInterval() ? schedule : schedule.description(), ownership, hooks, times, attempts);
    }
}
