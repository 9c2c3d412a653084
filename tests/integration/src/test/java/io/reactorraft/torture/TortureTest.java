package io.reactorraft.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of every campaign. */
@Tag("campaign")
class TortureTest {

    /** All but changes of the members, which have a run of their own: {@link TortureOfMembersTest}. */
    private static final String FAULTS = "kill,pause,partition,one-way,slow-disk,disk-full,failing-disk,cut-clients";

    @TempDir
    private Path directory;

    private final StringWriter said = new StringWriter();

    @Test
    void nothingIsLostInAFewKills() throws Exception {
        String times = Campaigns.areFull() ? "6" : "2";
        assertThat(torture("kill", "--times", times, "--seed", "7"))
                .as("%s", said)
                .isZero();

        assertThat(said.toString()).contains(times + " kills").contains("none lost");
    }

    @Test
    @FullCampaign
    void noTransferIsLostOrAppliedTwiceInAFewKills() throws Exception {
        assertThat(torture("kill", "--subject", "sqlite", "--times", "20", "--seed", "21"))
                .as("%s", said)
                .isZero();

        assertThat(said.toString()).contains("none lost").doesNotContain(" 0 calls");
    }

    @Test
    @FullCampaign
    void killsShowAStoreThatCommitsByItself() {
        String fault = Fault.STORE_COMMITS_BY_ITSELF.name();
        assertThat(torture("kill", "--subject", "sqlite", "--fault", fault, "--times", "10", "--seed", "21"))
                .isOne();

        assertThat(said.toString()).containsPattern("applied twice|members differ");
    }

    @Test
    @FullCampaign
    void noTransferIsLostOrAppliedTwiceInAFewLossesOfPower() throws Exception {
        String whyNot = LoopImage.whyNot();
        assumeTrue(whyNot.isEmpty(), whyNot);

        assertThat(torture("power-loss", "--subject", "sqlite", "--images", "10", "--see", "2", "--seed", "7"))
                .as("%s", said)
                .isZero();

        assertThat(said.toString()).contains("2 of 2 images lost commits, and 2 of 2 showed");
    }

    @Test
    void nothingIsLostInSilenceInAFewInjuries() throws Exception {
        assertThat(torture("corrupt", "--cases", "60", "--seed", "7"))
                .as("%s", said)
                .isZero();

        assertThat(said.toString()).contains("60 injuries, none lost in silence");
    }

    @Test
    void nothingIsLostInAFewLossesOfPowerAndTheHarnessSees() throws Exception {
        String whyNot = LoopImage.whyNot();
        assumeTrue(whyNot.isEmpty(), whyNot);

        assertThat(torture("power-loss", "--images", "5", "--see", "2", "--seed", "7"))
                .as("%s", said)
                .isZero();

        assertThat(said.toString()).contains("2 of 2 images lost entries, and 2 of 2 a snapshot");
    }

    @Test
    void whatAClusterAnswersUnderFaultsIsLinearizable() throws Exception {
        String whyNot = Sandbox.whyNot();
        assumeTrue(whyNot.isEmpty(), whyNot);

        int exit = torture(
                "run",
                "--minutes",
                Integer.toString(Campaigns.share(2, 1)),
                "--seed",
                "7",
                "--nemesis",
                FAULTS,
                "--server",
                System.getProperty("raft.server.jar"));

        System.out.print(said);
        // Whether enough went well to prove much depends on the machine; whether all of it was right does not.
        assertThat(said.toString())
                .contains(" calls, ")
                .doesNotContain("VIOLATION")
                .doesNotContain("Exception");
        assertThat(exit).as("%s", said).isEqualTo(said.toString().contains("DOES NOT COUNT") ? 1 : 0);
    }

    @Test
    void everyCampaignSaysHowItIsUsed() {
        for (String campaign : List.of("run", "power-loss", "kill", "corrupt")) {
            StringWriter help = new StringWriter();
            assertThat(TortureMain.execute(new PrintWriter(help), new PrintWriter(help), campaign, "--help"))
                    .isZero();
            assertThat(help.toString()).contains("--seed").contains("--directory");
        }
    }

    @Test
    void misuseIsNotSuccess() {
        StringWriter err = new StringWriter();
        assertThat(TortureMain.execute(new PrintWriter(err), new PrintWriter(err), "kill", "--seed", "1"))
                .isEqualTo(2);
        assertThat(TortureMain.execute(
                        new PrintWriter(err), new PrintWriter(err), "kill", "--times", "0", "--seed", "1"))
                .isEqualTo(2);
        assertThat(TortureMain.execute(
                        new PrintWriter(err),
                        new PrintWriter(err),
                        "run",
                        "--seed",
                        "1",
                        "--minutes",
                        "1",
                        "--nemesis",
                        "x"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("--times").contains("at least 1").contains("no fault is called 'x'");
    }

    private int torture(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--directory", directory.resolve("work").toString()));
        PrintWriter out = new PrintWriter(said, true);
        return TortureMain.execute(out, out, all.toArray(String[]::new));
    }
}
