package io.reactorraft.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.FullCampaign;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of the campaign in which members come and go, too. */
@FullCampaign
class TortureOfMembersTest {

    @TempDir
    private Path directory;

    @Test
    void whatAClusterAnswersWhileItsMembersChangeIsLinearizable() throws InterruptedException {
        String whyNot = Sandbox.whyNot();
        assumeTrue(whyNot.isEmpty(), whyNot);
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);

        int exit = TortureMain.execute(
                out,
                out,
                "run",
                "--minutes",
                "1",
                "--seed",
                "7",
                "--nemesis",
                "kill,partition,membership",
                "--server",
                System.getProperty("raft.server.jar"),
                "--directory",
                directory.resolve("run").toString());

        System.out.print(said);
        assertThat(said.toString())
                .contains("membership=", " calls, ")
                .doesNotContain("VIOLATION")
                .doesNotContain("Exception");
        assertThat(exit).as("%s", said).isEqualTo(said.toString().contains("DOES NOT COUNT") ? 1 : 0);
    }
}
