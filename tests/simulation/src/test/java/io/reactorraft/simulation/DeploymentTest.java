package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.simulation.deployment.DeploymentRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group that looks after itself stays one group under its controller, and the simulation notices when it does not. */
@Tag("campaign")
class DeploymentTest {

    private final StringWriter out = new StringWriter();

    @Test
    void nothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 3_000 : Campaigns.share(200, 25);

        assertThat(run("deployment", "--seeds", "1.." + seeds)).as("%s", out).isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @Test
    void aSeedGivesTheSameRunWhetherItIsToldOrNot() {
        List<String> story = new ArrayList<>();

        assertThat(DeploymentRun.run(5, story::add)).isEqualTo(DeploymentRun.run(5, null));
        assertThat(story).anyMatch(line -> line.contains("list lies"));
    }

    /**
     * In the first two, a newcomer has the address of a former member, and a list that is older than all present members. In the third, a
     * membership ends during a read. An old list lacks an address that was just waived. A founder dies before another instance has heard
     * of its group. A member restores a snapshot at the end of a run.
     */
    @ParameterizedTest
    @ValueSource(longs = {693, 903, 940_000_121, 1004, 1174, 2549})
    void aSeedThatOnceFailedIsClean(long seed) {
        assertThat(DeploymentRun.run(seed, null).violation()).isNull();
    }

    @Test
    void nothingGrowsWithTheInstancesThatHaveGone() {
        int instances = Campaigns.share(500, 100);

        assertThat(run("growth", "--instances", "" + instances)).as("%s", out).isZero();
        assertThat(out.toString()).contains("after " + instances + ": 5 members");
    }

    /** Each bug has all classes loaded once more, so a short campaign tries one. */
    @Test
    void theWeakeningsOfTheBootstrapAreNoticed() {
        areNoticed(
                "two groups",
                Campaigns.areFull() ? List.of("B01", "B02", "B03", "B04", "B05", "B06", "B12") : List.of("B03"));
    }

    @FullCampaign
    @Test
    void theWeakeningsOfReadinessAndALastingBarAreNoticed() {
        areNoticed("", List.of("B07", "B08", "B09", "B10", "B11"));
    }

    private void areNoticed(String violation, List<String> bugs) {
        List<String> arguments = new ArrayList<>(List.of("bugs", "--no-control", "--seeds", "200"));
        arguments.addAll(List.of("--patches", "seeded-bugs", "--sources", "../../reactor-raft/src/main/java"));
        arguments.addAll(bugs);

        assertThat(run(arguments.toArray(String[]::new))).as("%s", out).isZero();
        bugs.forEach(bug ->
                assertThat(out.toString()).containsPattern(bug + ": simulation deployment seed \\d+: .*" + violation));
    }

    private int run(String... arguments) {
        return SimulationMain.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    }
}
