package io.reactorraft.simulation.deployment;

import io.reactorraft.Discovery;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Where the {@link Controller} runs its instances, and how they find each other there. */
interface Platform {

    /** A process at this address, whose wall clock is so far ahead. */
    SimulatedProcess newProcess(String address, long skewMillis);

    Discovery discoveryOf(SimulatedProcess process);

    /** The session time of the next instance; null: the default. */
    default @Nullable Duration sessionTime() {
        return null;
    }

    /** A process is about to start at this address. */
    default void add(String address) {}

    default void started(Instance instance) {}

    /** A process at this address has ended. */
    default void remove(String address) {}
}
