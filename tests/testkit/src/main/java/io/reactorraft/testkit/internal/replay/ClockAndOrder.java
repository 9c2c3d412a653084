package io.reactorraft.testkit.internal.replay;

/**
 * What a child JVM reads instead of the wall clock, and of the JDK's random order for {@code Set.of} and {@code Map.of}. Its members
 * have the names of those that they replace. The JDK's own classes use this class, so it is on the child's boot class path, and may use
 * nothing else of the kit.
 */
@SuppressWarnings("NonFinalStaticField") // it replaces fields
public final class ClockAndOrder {
    /** Where an iteration begins, as a fraction of 2^32. */
    public static volatile long SALT32L;

    /** The direction of an iteration. */
    public static volatile boolean REVERSE;

    /** The time at which the clock stands; 0: it is the machine's. */
    public static volatile long millis;

    private ClockAndOrder() {}

    public static long currentTimeMillis() {
        long fixed = millis;
        return fixed == 0 ? System.currentTimeMillis() : fixed;
    }

    /** The nanoseconds since that second, from which {@code java.time} makes each "now". */
    public static long getNanoTimeAdjustment(long epochSecond) {
        return (currentTimeMillis() - epochSecond * 1_000) * 1_000_000;
    }
}
