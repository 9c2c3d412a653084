package io.reactorraft.integration;

import io.reactorraft.harness.Pauses;
import java.time.Duration;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** What was waited for did not come in time. */
final class TooSlow extends AssertionError {
    private static final long serialVersionUID = 1;

    TooSlow(String message) {
        super(message);
    }

    /** Looks again until it is so. A failure shows what these processes have written by then. */
    static void await(String what, Duration patience, Collection<ServerProcess> processes, BooleanSupplier reached) {
        long began = System.nanoTime();
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - began > patience.toNanos()) {
                throw new TooSlow("no " + what + " within " + patience + "\n"
                        + processes.stream().map(ServerProcess::everything).collect(Collectors.joining("\n")));
            }
            Pauses.betweenPolls(began);
        }
    }
}
