package io.reactorraft.integration;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A condition that is expensive to check, for instance because each check takes snapshots. Only the waiting thread may call it. */
final class Seldom implements BooleanSupplier {
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(500);

    private final BooleanSupplier reached;
    private long nextNanos = System.nanoTime();

    Seldom(BooleanSupplier reached) {
        this.reached = reached;
    }

    @Override
    public boolean getAsBoolean() {
        if (System.nanoTime() - nextNanos < 0) {
            return false;
        }
        boolean isReached = reached.getAsBoolean();
        nextNanos = System.nanoTime() + BETWEEN_CHECKS.toNanos();
        return isReached;
    }
}
