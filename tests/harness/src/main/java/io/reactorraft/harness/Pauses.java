package io.reactorraft.harness;

import java.time.Duration;

/**
 * The pauses of a test between its requests to other processes. At a fixed rate, these requests would take the CPU from the very process
 * that the test waits for, and the more so the slower the machine is.
 */
public final class Pauses {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Duration LONG = Duration.ofMillis(250);

    private Pauses() {}

    /** Pauses for a tenth of the time since a wait began, within limits. The argument is a value of {@link System#nanoTime}. */
    public static void betweenPolls(long beganNanos) {
        long tenth = (System.nanoTime() - beganNanos) / 10;
        pause(Duration.ofNanos(Math.max(SHORT.toNanos(), Math.min(LONG.toNanos(), tenth))));
    }

    /** Pauses a client of a background load. In a sample of the campaigns, the load is lighter while a process starts. */
    public static void betweenRequests(boolean isProcessStarting) {
        pause(isProcessStarting && !Campaigns.areFull() ? LONG : SHORT);
    }

    private static void pause(Duration length) {
        try {
            Thread.sleep(length.toMillis());
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
