package io.reactorraft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.core.TieBreakSimulation.Reached;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dcore.tie.seeds=N} runs more histories. A failure names its seed. */
@Tag("slow")
class TieBreakSimulationTest {

    private static final int STEPS = 4_000;

    @Test
    void oneOfTwoVotersGoesOnAloneAndLosesNothing() {
        Map<Reached, Long> reached = new EnumMap<>(Reached.class);
        for (long seed = 0; seed < Long.getLong("core.tie.seeds", 150); seed++) {
            new TieBreakSimulation(seed, reached).run(STEPS);
        }

        assertThat(reached).containsOnlyKeys(Reached.values());
        assertThat(reached.values()).as("%s", reached).allMatch(times -> times >= 10);
    }
}
