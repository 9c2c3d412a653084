package io.reactorraft.server.cli;

import static io.reactorraft.server.cli.Ran.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What tells of settings, and starts nothing. */
class ConfigCommandsTest {

    @TempDir
    private Path directory;

    @Test
    void eachSettingIsShownWithItsSource() throws IOException {
        Path file = Files.writeString(
                directory.resolve("server.yaml"),
                "id: n1\ncluster-id: it's $ours\nhttp-tokens: tokens\ninitial-cluster: [n1=127.0.0.1:7001]\n");
        Map<String, String> variables =
                Map.of("RAFT_HEARTBEAT", "50ms", "RAFT_HTTP_LISTEN", "127.0.0.1:0", "RAFT_HTTP_TLS_KEY", "key.pem");
        String dataDir = directory.resolve("data").toString();
        Ran shown = run(
                variables,
                "serve",
                "--print-config",
                "--config",
                file.toString(),
                "--data-dir",
                dataDir,
                "--learner",
                "--http-tls-cert",
                "cert.pem",
                "--election-timeout=2s");

        assertThat(shown.code()).as(shown.err()).isZero();
        assertThat(shown.out().lines())
                .contains(
                        "id: 'n1' # " + file + ":1",
                        "cluster-id: 'it''s $ours' # " + file + ":2",
                        "http-tokens: '" + directory.resolve("tokens") + "' # " + file + ":3",
                        "initial-cluster: 'n1=127.0.0.1:7001' # " + file + ":4",
                        "data-dir: '" + dataDir + "' # --data-dir",
                        "learner: 'true' # --learner",
                        "http-tls-cert: '" + Path.of("cert.pem").toAbsolutePath() + "' # --http-tls-cert",
                        "http-tls-key: '" + Path.of("key.pem").toAbsolutePath() + "' # RAFT_HTTP_TLS_KEY",
                        "election-timeout: '2s' # --election-timeout",
                        "heartbeat: '50ms' # RAFT_HEARTBEAT",
                        "http-listen: '127.0.0.1:0' # RAFT_HTTP_LISTEN",
                        "request-timeout: '10s' # default")
                .noneMatch(line -> line.startsWith("config") || line.startsWith("print"));

        Path again = Files.writeString(directory.resolve("again.yaml"), shown.out());
        Ran same = run(Map.of(), "serve", "--print-config", "--config", again.toString());
        assertThat(withoutSources(same.out())).isEqualTo(withoutSources(shown.out()));
    }

    private static String withoutSources(String shown) {
        return shown.replaceAll(" # .*", "");
    }

    @Test
    void settingsAreCheckedWithTheFilesThatTheyName() throws IOException {
        run(Map.of(), "certs", "--out", directory.resolve("certs").toString(), "n1=127.0.0.1");
        String settings = directory.resolve("certs/n1/server.yaml").toString();
        String dataDir = directory.resolve("data").toString();

        Ran good = run(Map.of(), "check-config", "--config", settings, "--data-dir", dataDir);
        assertThat(good.code()).as(good.err()).isZero();
        assertThat(good.out()).isEqualTo("ok: n1 of cluster default in " + dataDir + "\n");

        Files.writeString(directory.resolve("certs/n1/tokens"), "s3cret root\n");
        Ran bad = run(Map.of("RAFT_CONFIG", settings), "check-config", "--data-dir", dataDir);
        assertThat(bad.code()).isEqualTo(2);
        assertThat(bad.err())
                .contains("tokens:1: the second word must be a role")
                .doesNotContain("s3cret")
                .hasLineCount(1);
        Ran contradictory = run(Map.of(), "check-config", "--id", "n1", "--data-dir", dataDir, "--heartbeat", "2s");
        assertThat(contradictory.code()).isEqualTo(2);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void shellsCompleteCommandsAndFlags() {
        Ran script = run(Map.of(), "completion");
        assertThat(script.code()).isZero();
        assertThat(script.out()).startsWith("#!").contains("certs", "--http-tls-client-ca", "complete");
    }

    @Test
    void aProfileSuppliesFlagsOfCommands() throws IOException {
        Path profile = Files.writeString(directory.resolve("profile.yaml"), "endpoints: 127.0.0.1:1\ntimeout: 1ms\n");
        Ran asked = run(Map.of("RAFT_PROFILE", profile.toString()), "get", "a");
        assertThat(asked.err()).contains("http://127.0.0.1:1");
        assertThat(run(Map.of(), "member", "list", "--profile", profile.toString())
                        .err())
                .contains("http://127.0.0.1:1");

        Files.writeString(profile, "endpoint: 127.0.0.1:1\n");
        Ran wrong = run(Map.of(), "get", "a", "--profile", profile.toString());
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.err()).contains("--profile " + profile + ":1: unknown setting 'endpoint'");
        assertThat(run(Map.of(), "get", "a", "--token-file", "none").err()).contains("none: there is no such file");
    }
}
