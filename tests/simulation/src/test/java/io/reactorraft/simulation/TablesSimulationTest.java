package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.simulation.deployment.TablesRun;
import io.reactorraft.simulation.hosts.HostRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The histories of the tables are strictly serializable. The seeded bugs Q show that these seeds can fail. */
class TablesSimulationTest {
    /** In seed 2820, which has a database, a stop closes the session of a batch that is about to be sent. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 2_820})
    void aSeedIsCleanAndGivesTheSameRunWhetherItIsToldOrNot(long seed) {
        HostRun.Result told = TablesRun.run(seed, _ -> {});

        assertThat(told.violation()).isNull();
        assertThat(told.reached()).containsKeys("commit", "read or exception", "timer");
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
        assertThat(said.toString())
                .contains(
                        "CRASH_OF_ALL with a database",
                        "commit of a later run",
                        "failure",
                        "idempotency key that was known",
                        "repeated event",
                        "replaced replica",
                        "state of a resumed stream",
                        "unknown, and committed",
                        "unknown, and not committed");
    }
}
