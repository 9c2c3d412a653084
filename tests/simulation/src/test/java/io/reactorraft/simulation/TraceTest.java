package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TraceTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    @Tag("slow")
    void eachStepOfAScriptIsAnEvent(@TempDir Path folder) throws Exception {
        Path script = folder.resolve("campaign.txt");
        Files.writeString(script, """
                add-nodes 3 voters=(1,2,3) index=2
                ----

                campaign 1
                ----

                stabilize
                ----
                """);

        assertThat(trace(script.toString())).as("%s", err).isZero();

        assertThat(out.toString().lines())
                .first()
                .isEqualTo("{\"tag\":\"config\",\"config\":{\"MaxInflightMsgs\":2147483647,"
                        + "\"DisableConfChangeValidation\":false}}");
        assertThat(out.toString())
                .containsSubsequence(
                        "\"name\":\"BecomeCandidate\",\"nid\":\"1\"",
                        "\"name\":\"SendRequestVoteRequest\",\"nid\":\"1\"",
                        "\"name\":\"ReceiveRequestVoteRequest\",\"nid\":\"2\"",
                        "\"name\":\"BecomeLeader\",\"nid\":\"1\"",
                        "\"name\":\"Commit\",\"nid\":\"1\"");
    }

    @Test
    @Tag("slow")
    void aRandomRunHasATraceToo() {
        assertThat(trace("--seed", "1")).as("%s", err).isZero();
        assertThat(out.toString()).contains("\"name\":\"BecomeLeader\"");
    }

    @Test
    void eitherAScriptOrASeedIsTraced() {
        assertThat(trace()).isEqualTo(2);
        assertThat(trace("a.txt", "--seed", "1")).isEqualTo(2);
        assertThat(trace("missing.txt")).isEqualTo(2);
        assertThat(err.toString()).contains("either a script or a --seed", "missing.txt: no such file");
    }

    private int trace(String... arguments) {
        String[] all = new String[arguments.length + 5];
        all[0] = "trace";
        all[1] = "--sources";
        all[2] = "../../reactor-raft/src/main/java";
        all[3] = "--patch";
        all[4] = "trace/steps.patch";
        System.arraycopy(arguments, 0, all, 5, arguments.length);
        return SimulationMain.execute(new PrintWriter(out, true), new PrintWriter(err, true), all);
    }
}
