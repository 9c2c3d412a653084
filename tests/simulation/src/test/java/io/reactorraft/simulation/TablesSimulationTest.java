package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.simulation.deployment.TablesRun;
import io.reactorraft.simulation.hosts.HostRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The histories of the tables are strictly serializable. The seeded bugs Q show that these seeds can fail. */
class TablesSimulationTest {
    /** The first 20 seeds reach these. */
    private static final List<String> COMMON = List.of(
            "UUIDs in the order of their text",
            "UUIDs in the order of version 6",
            "commit of a later run",
            "event of the new release in the new release",
            "failure",
            "frozen local stream that is reset",
            "frozen remote stream that is reset",
            "idempotency key that was known",
            "property that the old release has kept",
            "request that the release NEW repeats after the other",
            "slow transaction beside writers that commits in run 3",
            "stalled listing that completes",
            "state of a resumed stream",
            "timer of the new release in the new release",
            "timers and events that drain into the reserve",
            "transaction that full tables refuse",
            "unknown, and committed",
            "unknown, and not committed");

    private static final List<String> RARE = List.of(
            "CRASH_OF_ALL with a database",
            "interrupted run",
            "repeated event",
            "replaced replica",
            "request that the release OLD repeats after the other",
            "run that ignores its interrupt",
            "stalled listing that fails",
            "timer that passes one of a later release",
            "timers that wait at the end of the reserve");

    /** These seeds have all strains between them. Seed 16 has a database. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"1, transaction that full tables refuse", "3, interrupted run", "16, UUIDs in the order of their text"})
    void aSeedIsCleanAndGivesTheSameRunWhetherItIsToldOrNot(long seed, String situation) {
        HostRun.Result told = TablesRun.run(seed, _ -> {});

        assertThat(told.violation()).isNull();
        assertThat(told.reached()).containsKeys(situation, "read or exception", "timer");
        assertThat(told).isEqualTo(TablesRun.run(seed, null));
    }

    @Test
    @Tag("campaign")
    void nothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 3_000 : Campaigns.share(1_000, 20);
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);

        assertThat(SimulationMain.execute(out, out, "tables", "--seeds", "1.." + seeds))
                .as("%s", said)
                .isZero();
        assertThat(said.toString()).contains(COMMON);
        if (seeds >= 500) {
            assertThat(said.toString()).contains(RARE);
        }
    }
}
