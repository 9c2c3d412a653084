package io.reactorraft.coordination;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** What {@link Coordination#schedule} needs to know of a job. Immutable: each method answers a changed copy. */
public final class Job {
    /** Characters that an id may have. */
    public static final int MAX_ID = 400;

    /** How often a run that was broken off may be repeated. */
    public static final int MAX_REPEATS = 10;

    /** Longer than a deployment, and too short to move a night's work into the day. */
    private static final Duration DEFAULT_LATENESS = Duration.ofHours(1);

    /** Every run begins a little late. */
    private static final Duration MIN_LATENESS = Duration.ofSeconds(1);

    private static final Duration ANY_LATENESS = Duration.ofDays(1_000 * 365L);

    private final String id;
    private final Schedule schedule;
    private final Ownership ownership;
    private final Publisher<?> stop;
    private final Duration lateness;
    private final int repeats;

    /** @param given null: whoever has the leadership owns the job */
    record Ownership(String leadership, @Nullable Publisher<Boolean> given) {}

    private Job(String id, Schedule schedule, Ownership ownership, Publisher<?> stop, Duration lateness, int repeats) {
        this.id = id;
        this.schedule = schedule;
        this.ownership = ownership;
        this.stop = stop;
        this.lateness = lateness;
        this.repeats = repeats;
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
        return new Job(id, schedule, new Ownership(id, null), Flux.never(), lateness, 0);
    }

    /**
     * The job is owned by whoever has this leadership, which several jobs may share. The leadership moves to an instance that has at least
     * two fewer, while none of its jobs runs. It stays while {@link Election#whileLeader} of that name runs on its instance.
     */
    public Job ownedBy(String leadership) {
        requireLength("the name of a leadership", leadership, Limits.MAX_NAME);
        return new Job(id, schedule, new Ownership(leadership, null), stop, lateness, repeats);
    }

    /**
     * This instance owns the job while the latest value is true, as with {@code node.leadership().map(Leadership::leading)}. After false
     * the instance claims no more firings, and an open run goes on. Two instances that both say true still run each firing once. When the
     * publisher completes, the job ends as with {@link #until}.
     */
    public Job ownedWhile(Publisher<Boolean> owns) {
        return new Job(id, schedule, new Ownership(id, owns), stop, lateness, repeats);
    }

    /**
     * Ends the job on this instance in order, once the publisher emits or completes. The instance claims no more firings, lets an open run
     * end, records its outcome, and gives the leadership back. Then the Flux of {@link Coordination#schedule} completes.
     */
    public Job until(Publisher<?> signal) {
        return new Job(id, schedule, ownership, signal, lateness, repeats);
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
        return new Job(
                id, schedule, ownership, stop, atLeast.compareTo(ANY_LATENESS) > 0 ? ANY_LATENESS : atLeast, repeats);
    }

    /** A run that was broken off is repeated, up to so many times: 0, the default, to {@link #MAX_REPEATS}. A run that failed is not. */
    public Job repeats(int times) {
        if (times < 0 || times > MAX_REPEATS) {
            throw new IllegalArgumentException("a run is repeated 0 to " + MAX_REPEATS + " times, got " + times);
        }
        return new Job(id, schedule, ownership, stop, lateness, times);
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

    Publisher<?> stopSignal() {
        return stop;
    }

    long latenessMillis() {
        return lateness.toMillis();
    }

    int maxRepeats() {
        return repeats;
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
}
