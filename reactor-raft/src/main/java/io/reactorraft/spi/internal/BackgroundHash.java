package io.reactorraft.spi.internal;

import java.util.function.LongSupplier;

/** A state that replicas compare, and whose immutable parts are hashed without delaying commands. */
public interface BackgroundHash {

    /** Captures the present state, on the apply thread. A thread that may block asks the result for the hash, once. */
    LongSupplier captureHash();

    /** Hashes are compared only if their shapes are equal. So a release that hashes differently needs another shape. May block. */
    long hashShape();

    /** Whether a further command is sure to come soon, such as a heartbeat. Asked on the apply thread. */
    default boolean expectsCommands() {
        return false;
    }
}
