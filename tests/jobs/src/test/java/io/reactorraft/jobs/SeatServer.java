package io.reactorraft.jobs;

/** One process of the seat application. */
record SeatServer(Instance instance, Class<?> release, int port) implements WebInstance {

    /** Until the probe succeeds, and the instance has all that was acknowledged. */
    void awaitServing() {
        awaitReady();
        read("/sales");
    }
}
