package io.reactorraft.testkit.internal.processes;

import io.reactorraft.testkit.internal.world.Dice;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Which {@link SimulatedProcess} has which address, and how long the way between two of them takes. One thread. */
final class AddressSpace {
    private static final long SHORTEST_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private final Dice dice;
    private final Map<String, SimulatedProcess> processes = new HashMap<>();
    private long longestNanos = TimeUnit.MICROSECONDS.toNanos(400);

    AddressSpace(Dice dice) {
        this.dice = dice;
    }

    void add(SimulatedProcess process) {
        SimulatedProcess before = processes.put(process.address(), process);
        if (before != null && before.isRunning()) {
            throw new IllegalStateException("a process runs at " + process.address() + " already");
        }
    }

    /** The last process that had the address, which may have ended; null: there was none. */
    @Nullable
    SimulatedProcess at(String address) {
        return processes.get(address);
    }

    void longestTravel(long nanos) {
        longestNanos = Math.max(SHORTEST_NANOS, nanos);
    }

    long travel() {
        return dice.between(SHORTEST_NANOS, longestNanos);
    }
}
