package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.integration.KeyClient.Write;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup and a cluster that begins anew keep: deadlines, but neither the keys of sessions nor values that were compacted away. */
@Tag("slow")
class KeysInBackupsTest {
    private static final String SECRET = "a-value-that-must-go";

    @TempDir
    Path directory;

    private final long startMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());

    @Test
    void aRestoredBackupHasDeadlinesButNoSessionKeyAndNoCompactedValue() throws IOException {
        try (MemberProcesses lost = alone("lost");
                MemberProcesses restored = alone("restored")) {
            lost.start("n1", QuickStart.jar());
            lost.awaitReady("n1");
            compactASecretAway(lost);
            String deadline = putLifetimes(new KeyClient(lost, "n1"), "2s");

            InThisJvm.run(List.of(
                    "restore",
                    "--from=" + backup(lost, "n1"),
                    "--data-dir=" + restored.dataDir("n1"),
                    "--id=n1",
                    "--cluster-id=restored",
                    "--initial-cluster=" + restored.initialCluster()));
            restored.start("n1", QuickStart.jar());
            restored.awaitReady("n1");

            assertOnlyDeadlinesAreLeft(new KeyClient(restored, "n1"), deadline);
        }
    }

    private MemberProcesses alone(String cluster) {
        return new MemberProcesses(directory.resolve(cluster), cluster, FreePorts.find(1), FreePorts.find(1));
    }

    @Test
    @FullCampaign
    void aForcedClusterHasDeadlinesButNoSessionKeyAndNoCompactedValue() throws IOException {
        try (ServerCluster cluster = ServerCluster.start(directory)) {
            KeyClient http = new KeyClient(cluster.members(), "n1");
            compactASecretAway(cluster.members());
            String deadline = putLifetimes(http, "10s");
            cluster.ids().forEach(id -> cluster.node(id).kill());

            cluster.force("n1");

            assertOnlyDeadlinesAreLeft(http, deadline);
        }
    }

    /** The secret is overwritten, deleted, and ends with a session. The last of these changes is the store's latest. */
    private void compactASecretAway(MemberProcesses members) throws IOException {
        KeyClient http = new KeyClient(members, "n1");
        LockClient owner = LockClient.open(members, "n1");
        List.of("plain", "deleted", "ended?session=" + owner.session())
                .forEach(key -> http.apply(Write.put(key, SECRET)));
        http.apply(Write.transaction("", "{'put':'plain','text':'public'},{'delete':'deleted'}"));
        owner.end();
        long last = http.revision();
        assertThat(http.read("deleted?revision=2").body()).isEqualTo(SECRET);
        assertThat(backup(members, "n1")).content(StandardCharsets.ISO_8859_1).contains(SECRET);

        assertThat(members.json("n1", "POST", "/v1/compact", "")
                        .path("compactedRevision")
                        .asLong())
                .isEqualTo(last);

        for (String id : members.ids()) {
            assertThat(backup(members, id))
                    .content(StandardCharsets.ISO_8859_1)
                    .contains("public")
                    .doesNotContain(SECRET);
            KeyClient each = new KeyClient(members, id);
            for (long revision = 1; revision < last; revision++) {
                for (String path : List.of("/v1/kv/deleted?revision=", "/v1/kv?revision=", "/v1/watch?from=")) {
                    assertThat(each.ask("GET", path + revision, "").body()).contains("problem:compacted");
                }
            }
        }
    }

    /** Returns the deadline of the key that outlasts the test. */
    private static String putLifetimes(KeyClient http, String shortLife) {
        long session = LockClient.open(http.members(), http.member()).session();
        http.apply(Write.put("registered?session=" + session, "v"));
        http.apply(Write.put("long?ttl=1h", "v"));
        http.apply(Write.put("short?ttl=" + shortLife, "v"));
        assertThat(http.read("registered").header("Key-Session")).isEqualTo(Long.toString(session));
        return http.read("long").header("Key-Expires-At");
    }

    /** Nothing is written here, so the new leader has to find the deadlines by itself. */
    private void assertOnlyDeadlinesAreLeft(KeyClient http, String deadline) throws IOException {
        assertThat(http.revision()).as("the revision has leapt to the time").isBetween(startMicros, 1L << 53);
        assertThat(http.keys()).doesNotContain("registered");
        assertThat(http.read("long").header("Key-Expires-At")).isNotEmpty().isEqualTo(deadline);
        http.members().await("expiry", () -> http.read("short").status() == 404);
        assertThat(http.keys()).containsExactly("long", "plain");
        assertThat(backup(http.members(), http.member()))
                .content(StandardCharsets.ISO_8859_1)
                .doesNotContain(SECRET);
    }

    private Path backup(MemberProcesses members, String id) throws IOException {
        Path file = Files.createTempDirectory(directory, "backup").resolve("store.backup");
        InThisJvm.run(List.of("backup", "--to=" + file, "--endpoints=" + members.uri(id, ""), "--timeout=60s"));
        return file;
    }
}
