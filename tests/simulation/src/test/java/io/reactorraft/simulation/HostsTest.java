package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.simulation.hosts.HostRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bringing a member of a host back never endangers the others, and a fault of each rule is noticed by that rule's check. */
class HostsTest {
    private final StringWriter out = new StringWriter();

    @Test
    @Tag("slow")
    void aSeedIsCleanAndGivesTheSameRunWhetherItIsToldOrNot() {
        List<String> story = new ArrayList<>();
        HostRun.Result told = HostRun.run(1, story::add);

        assertThat(told.violation()).isNull();
        assertThat(told).isEqualTo(HostRun.run(1, null));
        assertThat(story).anyMatch(line -> line.contains("the stream of") && line.endsWith("has arrived"));
    }

    @Test
    @Tag("campaign")
    void nothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 2_000 : Campaigns.share(400, 40);

        assertThat(run("hosts", "--seeds", "1.." + seeds)).as("%s", out).isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(
            longs = {
                363, // A member is elected while it restores a snapshot in which another member has a new disk.
                56, // A member hears a successor before its directory has the snapshot that tells of it.
                1339, // A sender cancels its stream before the receiver begins to save it.
                1606, // A short absence follows right after a disk was nearly full.
                1157, // Two followers wait for snapshots, and their last entries keep the shared log.
                1522, // One follower does so, and its snapshot is aborted for lack of room.
                87, // A node that has rejoined is cut off with a stale voter before it has got any entry.
            })
    void aSeedThatOnceFailedIsClean(long seed) {
        assertThat(HostRun.run(seed, null).violation()).isNull();
    }

    /** Each bug has all classes loaded once more, so only the full campaign tries these. */
    @FullCampaign
    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "U01, has filled the disk",
        "U02, has missed little",
        "U03, has missed little",
        "U04, needs a second copy",
        "U05, own store to a file",
        "U06, twice",
        "U07, sends more copies",
        "U08, receives more copies",
        "U09, though nothing has failed",
        "U10, former self"
    })
    void aSeededBugIsNoticedByTheCheckOfItsRule(String bug, String violation) {
        int exitCode = run(
                "bugs",
                bug,
                "--no-control",
                "--seeds",
                "300",
                "--patches",
                "seeded-bugs",
                "--sources",
                "../../reactor-raft/src/main/java");

        assertThat(exitCode).as("%s", out).isZero();
        assertThat(out.toString()).containsPattern(bug + ": simulation hosts seed \\d+: .*(" + violation + ")");
    }

    private int run(String... arguments) {
        return SimulationMain.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    }
}
