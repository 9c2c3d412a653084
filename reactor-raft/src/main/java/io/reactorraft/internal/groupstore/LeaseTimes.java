package io.reactorraft.internal.groupstore;

import java.time.Duration;

/** The times of a group's lease. Each is measured by the monotonic clock of one process. */
public final class LeaseTimes {

    /** Between two renewals. */
    public static final Duration RENEWAL = Duration.ofSeconds(1);

    /** A renewal is missing after so long. */
    public static final Duration OVERDUE = Duration.ofMillis(2_500);

    /** A leader serves for so long after it has sent a renewal that succeeded. */
    public static final Duration SERVING = Duration.ofSeconds(7);

    /** What others wait for. The difference allows for clocks of different speed, and for the tick at which a leader notices the end. */
    public static final Duration LEASE = Duration.ofSeconds(8);

    private LeaseTimes() {}
}
