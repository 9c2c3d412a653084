package io.reactorraft.coordination.internal.state;

/** Reads a clock on purpose. */
class ViolatingState {
    long now() {
        return System.nanoTime();
    }
}
