package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.simulation.hosts.HostRun;
import io.reactorraft.simulation.sleep.SleepRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sleeping groups wake whenever they have to, and each missing reason to wake is noticed by its own check. */
class SleepTest {
    private final StringWriter out = new StringWriter();

    @Test
    @Tag("slow")
    void aSeedIsCleanAndGivesTheSameRunWhetherItIsToldOrNot() {
        List<String> story = new ArrayList<>();
        HostRun.Result told = SleepRun.run(1, story::add);

        assertThat(told.violation()).isNull();
        assertThat(told).isEqualTo(SleepRun.run(1, null));
        assertThat(story).anyMatch(line -> line.endsWith("falls asleep"));
    }

    @Test
    @Tag("campaign")
    void nothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 3_000 : Campaigns.share(200, 12);

        assertThat(run("hosts", "--sleep", "--seeds", "1.." + seeds))
                .as("%s", out)
                .isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    /** Each bug has all classes loaded once more, so only the full campaign tries these. */
    @FullCampaign
    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "Z01, member is missing|no leader|hears no majority",
        "Z02, member is missing|no leader|lacks its leader",
        "Z03, member is missing|no leader",
        "Z04, old status|member is missing",
        "Z05, hears no majority",
        "Z06, has to stay awake",
        "Z07, has to stay awake",
        "Z08, before its stop",
        "Z09, before its stop",
        "Z10, wake for its alarm",
        "Z11, priority|preferred",
        "Z12, alarm",
        "Z13, shared log",
        "Z14, ahead of the log",
        "Z15, watch",
        "Z16, no outcome for a read",
        "Z17, takes 0 ticks",
        "Z18, no outcome|ticks",
        "Z19, old status",
        "Z20, cloned disk",
        "Z21, wakes or elects",
        "Z22, append was lost|no outcome|lacks its leader",
        "Z23, that is back|lacks its leader",
        "Z24, follower for unfit",
        "Z25, raise the alarm"
    })
    void aSeededBugIsNoticedByTheCheckOfItsRule(String bug, String violation) {
        int exitCode = run(
                "bugs",
                bug,
                "--no-control",
                "--seeds",
                "500",
                "--patches",
                "seeded-bugs",
                "--sources",
                "../../reactor-raft/src/main/java");

        assertThat(exitCode).as("%s", out).isZero();
        assertThat(out.toString()).containsPattern(bug + ": simulation sleep seed \\d+: .*(" + violation + ")");
    }

    private int run(String... arguments) {
        return SimulationMain.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    }
}
