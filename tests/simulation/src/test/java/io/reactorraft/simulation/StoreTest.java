package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.simulation.deployment.StoreRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group that meets in a store keeps its promises. The seeded bugs D01 to D97, and those of the letter M, test these checks. */
@Tag("campaign")
class StoreTest {

    private final StringWriter out = new StringWriter();

    @Test
    void nothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 3_000 : Campaigns.share(300, StoreRun.seedsOfOneRound());

        assertThat(run("deployment", "--store", "--seeds", "1.." + seeds))
                .as("%s", out)
                .isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @Test
    void nothingIsViolatedIfTheStoreFailsOverToAStandbyThatLags() {
        int seeds = Campaigns.areFull() ? 3_000 : Campaigns.share(300, 96);

        assertThat(run("deployment", "--failover", "--seeds", "1.." + seeds))
                .as("%s", out)
                .isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @Test
    void aCanaryWithAChangedRuleIsReportedAndTheWaysOutKeepTheWrites() {
        int seeds = Campaigns.areFull() ? 500 : Campaigns.share(42, 14);

        assertThat(run("deployment", "--canary", "--seeds", "1.." + seeds))
                .as("%s", out)
                .isZero();

        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    /** With lease reads, the first job after the death of all members fires one election timeout later. */
    @Test
    void aStartWithLeaseReadsIsClean() {
        assertThat(run("deployment", "--store", "--seeds", "1201..1201"))
                .as("%s", out)
                .isZero();
    }

    /** The standby has the latest record, and a takeover loses writes. An alarm about the store would be false. */
    @Test
    void aFailoverThatLosesNoRecordIsClean() {
        assertThat(run("deployment", "--failover", "--seeds", "292..292"))
                .as("%s", out)
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 7, 12})
    void aSeedGivesTheSameRunWhetherItIsToldOrNot(long seed) {
        List<String> story = new ArrayList<>();

        assertThat(StoreRun.run(seed, story::add)).isEqualTo(StoreRun.run(seed, null));
        assertThat(story).anyMatch(line -> line.contains("store takes group"));
    }

    private int run(String... arguments) {
        return SimulationMain.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    }
}
