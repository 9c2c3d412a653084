package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;

/** Opens the hidden wiring of the coordination to the simulation of lifetimes, which runs it in virtual time. */
public final class Wiring {
    private Wiring() {}

    public static Coordination start(Backend backend, Workers workers, Duration sessionTime) {
        return new LocalCoordination(backend, workers, sessionTime).start();
    }
}
