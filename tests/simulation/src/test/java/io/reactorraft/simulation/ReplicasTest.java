package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.simulation.replicas.Mode;
import io.reactorraft.simulation.replicas.Reached;
import io.reactorraft.simulation.replicas.ReplicaRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas stay alike through commands that fail, {@code skip} and upgrades, and streams show what they applied. Faults of that are noticed. */
@Tag("campaign")
class ReplicasTest {
    private final StringWriter out = new StringWriter();

    @Test
    void nothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 2_000 : Campaigns.share(300, 30);

        assertThat(run("replicas", "--seeds", "1.." + seeds)).as("%s", out).isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @Test
    void withStateOnDiskNothingIsViolatedAndAllIsReached() {
        int seeds = Campaigns.areFull() ? 2_000 : Campaigns.share(40, 10);

        assertThat(run("replicas", "--on-disk", "--seeds", "1.." + seeds))
                .as("%s", out)
                .isZero();
        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @Test
    void aWrongReplicaIsReportedInTimeAndTheWayOutRestoresService() {
        int seeds = Campaigns.areFull() ? 1_000 : Campaigns.share(60, 15);

        assertThat(run("replicas", "--wrong", "--seeds", "1.." + seeds))
                .as("%s", out)
                .isZero();

        assertThat(out.toString()).containsPattern("seeds " + seeds + ", events \\d+, violations 0");
    }

    @Test
    void aSeedWithRealFilesIsTheSameRunTwice() {
        assertThat(ReplicaRun.run(Mode.ON_DISK, 2, line -> {})).isEqualTo(ReplicaRun.run(Mode.ON_DISK, 2, null));
    }

    @Test
    void aSeedGivesTheSameRunWhetherItIsToldOrNot() {
        List<String> story = new ArrayList<>();

        assertThat(ReplicaRun.run(Mode.IN_MEMORY, 2, story::add)).isEqualTo(ReplicaRun.run(Mode.IN_MEMORY, 2, null));
        assertThat(story).anyMatch(line -> line.contains("has committed a skip"));
    }

    /**
     * A member ends right after it has undone a write. The first command comes while a member without a state machine is cut off. A skip
     * names a voter before the group has noted that all members can undo.
     */
    @ParameterizedTest
    @ValueSource(strings = {"11532", "11626", "21537", "30530", "30808"})
    void aSeedThatOnceFailedIsClean(String seed) {
        run("replicas", "--seeds", seed); // one seed reaches too little for the exit code 0

        assertThat(out.toString()).containsPattern("seeds 1, events \\d+, violations 0");
    }

    /** Thin snapshots fail several times, and then only full ones are taken. Their alarm has to go all the same. */
    @Test
    void aSeedWithStateOnDiskThatOnceFailedIsClean() {
        assertThat(ReplicaRun.run(Mode.ON_DISK, 21, null).violation()).isNull();
    }

    /** A member finds the skip of a write that it has acknowledged before its replay has reported the members. */
    @Test
    void aWriteThatIsUndoneEarlyInAReplayRaisesItsAlarm() {
        assertThat(ReplicaRun.run(Mode.ON_DISK, 132, null).violation()).isNull();
    }

    /** A member starts from the note of its store, and then has to undo a command. It has no snapshot with the part of that command. */
    @Test
    void aMemberThatHasStartedFromItsStoreGoesBackToBeforeAPart() {
        assertThat(ReplicaRun.run(Mode.ON_DISK, 846, null).violation()).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1017, 1582})
    void aMemberThatCrashesAtTheMarkOfASnapshotHasReportedTheUndoneWrite(long seed) {
        assertThat(ReplicaRun.run(Mode.ON_DISK, seed, null).violation()).isNull();
    }

    @Test
    void aMemberThatReplaysAnEarlierHistoryMayTellOfASkipInIt() {
        assertThat(ReplicaRun.run(Mode.ON_DISK, 995, null).violation()).isNull();
    }

    @Test
    void aHandoverThatIsUnderWayEndsBeforeHashesAreExpected() {
        run("replicas", "--wrong", "--seeds", "185");

        assertThat(out.toString()).containsPattern("seeds 1, events \\d+, violations 0");
    }

    @ParameterizedTest
    @ValueSource(longs = {639, 996, 1116})
    void aRunWithManySkipsComparesACheck(long seed) {
        assertThat(ReplicaRun.run(Mode.IN_MEMORY, seed, null).reached().get(Reached.COMPARED_CHECK))
                .isPositive();
    }

    @Test
    void aSkipThatAppliesCommandsTwiceIsNoticed() {
        isNoticed("A01", "twice|half the effect");
    }

    @FullCampaign
    @ParameterizedTest
    @CsvSource({"A02, was not named|half the effect", "A03, lost in silence"})
    void aSeededBugOfSkipIsNoticed(String bug, String violation) {
        isNoticed(bug, violation);
    }

    /** Each bug has all classes loaded once more, so only the full campaign tries these. */
    @FullCampaign
    @ParameterizedTest
    @CsvSource({
        "F01, apply got",
        "F02, no call of apply has returned|whose client was told",
        "F03, has that command already",
        "F04, another history|of history 0",
        "F05, no command is gone",
        "F06, which was skipped|which lacks|never gets everything",
        "F07, stays open",
        "F08, was to hold",
        "F09, which is older"
    })
    void aSeededBugOfStreamsIsNoticed(String bug, String violation) {
        isNoticed(bug, violation);
    }

    private void isNoticed(String bug, String violation) {
        int exitCode = run(
                "bugs",
                bug,
                "--no-control",
                "--seeds",
                "100",
                "--patches",
                "seeded-bugs",
                "--sources",
                "../../reactor-raft/src/main/java");

        assertThat(exitCode).as("%s", out).isZero();
        assertThat(out.toString()).containsPattern(bug + ": simulation replicas seed \\d+: .*(" + violation + ")");
    }

    private int run(String... arguments) {
        return SimulationMain.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    }
}
