package io.reactorraft.spring.boot;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for what happens on other threads. */
public final class Soon {
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private Soon() {}

    public static void until(String what, Callable<Boolean> reached) throws Exception {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!reached.call()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("not within " + LIMIT + ": " + what);
            }
            LockSupport.parkNanos(1_000_000); // leaves the cores to those threads
        }
    }
}
