package io.reactorraft.testkit;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of simulating one seed.
 *
 * @param events the total number of events
 * @param digest a hash of all events, which is equal for two runs of the same seed
 * @param counts the number of events of each kind
 * @param violation the violated invariant and the time of the violation, or null if there was none
 */
public record SimulationReport(
        long seed,
        long events,
        long digest,
        Map<Happening, Long> counts,
        @Nullable String violation) {

    public SimulationReport {
        counts = Map.copyOf(counts);
    }

    /** Returns how many times this kind of event occurred. */
    public long count(Happening happening) {
        return counts.getOrDefault(happening, 0L);
    }
}
