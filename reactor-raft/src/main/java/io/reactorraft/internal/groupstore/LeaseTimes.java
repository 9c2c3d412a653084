package io.reactorraft.internal.groupstore;

import java.time.Duration;

/**
 * The durations of a group's lease, on which the leader and the waiting instances must agree. The leader stops serving
 * after {@link #SERVING}, and other instances wait at least for the longer {@link #LEASE}, so two groups never serve at
 * once. Each process measures these durations with its own monotonic clock. The leader also checks its wall clock, and
 * an instance that has not watched the record takes the record's age from the store's clock.
 */
public final class LeaseTimes {

    /** The time between two regular renewals. */
    public static final Duration RENEWAL = Duration.ofSeconds(1);

    /** After this time without a renewal, other instances begin to doubt that the leader reaches the store. */
    public static final Duration OVERDUE = Duration.ofMillis(2_500);

    /** How long a leader may serve, counted from when it sent a renewal that succeeded. */
    public static final Duration SERVING = Duration.ofSeconds(7);

    /**
     * How long after a renewal other instances assume that the leader may serve. The margin above {@link #SERVING}
     * allows for clocks that run at different rates, and for the tick at which the leader notices the end.
     */
    public static final Duration LEASE = Duration.ofSeconds(8);

    private LeaseTimes() {}
}
