package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each leadership moves to an instance that can run its jobs, and then stays there: see {@link HandoverSeed}. */
class HandoverSimulationTest {
    @Test
    @Tag("slow")
    void leadershipsFollowTheirJobs() {
        LongStream.rangeClosed(1, 20).forEach(HandoverSimulationTest::runSeed);
    }

    /** {@code handovers.first} and {@code handovers.seeds} choose the seeds. */
    @Test
    @Tag("campaign")
    void leadershipsFollowTheirJobsOverManySeeds() {
        long first = Long.getLong("handovers.first", 1_000);
        long seeds = Long.getLong("handovers.seeds", Campaigns.share(200, 1));
        LongStream.range(first, first + seeds).forEach(HandoverSimulationTest::runSeed);
    }

    @Test
    @Tag("slow")
    void aSeedGivesTheSameRunEachTime() {
        assertThat(new HandoverSeed(3).run()).isNotEmpty().isEqualTo(new HandoverSeed(3).run());
    }

    /** The runner of seeded bugs calls this method by its name. */
    static void runSeed(long seed) {
        try {
            new HandoverSeed(seed).run();
        } catch (AssertionError violation) {
            throw new AssertionError("seed " + seed + ": " + violation.getMessage(), violation);
        }
    }
}
