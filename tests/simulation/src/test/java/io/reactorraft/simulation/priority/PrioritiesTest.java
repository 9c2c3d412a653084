package io.reactorraft.simulation.priority;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Leaders go where their priorities say, whatever the faults. {@code -Dpriority.first=N} begins with another seed. {@code
 * -Dpriority.seed=N} plays one seed, and tells its story.
 */
@Tag("campaign")
class PrioritiesTest {

    @Test
    void theBestFitVoterLeadsAndStaysAndNoRunIsCancelledForIt() {
        Map<String, Integer> reached = new TreeMap<>();
        Long only = Long.getLong("priority.seed");
        if (only != null) {
            assertThat(PriorityRun.run(only, reached, System.out::println).violation())
                    .isNull();
            return;
        }
        int seeds = Campaigns.areFull() ? 400 : Campaigns.share(60, 6);
        long first = Long.getLong("priority.first", 1);
        for (long seed = first; seed < first + seeds; seed++) {
            assertThat(PriorityRun.run(seed, reached, null).violation())
                    .as("seed %d", seed)
                    .isNull();
        }
        assertThat(reached)
                .containsKeys(
                        "handover for a priority",
                        "unfit member",
                        "run of plain",
                        "run of named",
                        "run of whileLeader",
                        "run of leaderOnly");
    }
}
