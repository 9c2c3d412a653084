package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What people do to data directories in good faith, so that acknowledged writes are on one side alone. */
@Tag("campaign")
class TwoHistoriesTest {

    @TempDir
    Path directory;

    @Test
    @FullCampaign
    void aMemberIsQuarantinedAfterAnOlderCopyAndALaggingMemberFormAMajority() throws IOException {
        try (ServerCluster cluster = ServerCluster.start(directory)) {
            write(cluster, "n1", "a");
            stop(cluster, "n3");
            Folders.copy(cluster.dataDir("n3"), directory.resolve("copy"));
            start(cluster, "n3");
            stop(cluster, "n1");
            write(cluster, "n2", "b");
            stop(cluster, "n2");
            stop(cluster, "n3");
            Folders.delete(cluster.dataDir("n3"));
            Folders.copy(directory.resolve("copy"), cluster.dataDir("n3"));
            start(cluster, "n1");
            start(cluster, "n3");
            write(cluster, "n1", "c");
            start(cluster, "n2");
            assertIsApart(cluster, "n2", "b", "c");
        }
    }

    /** The copies of n1 and n2 are older than that of n3, and there was an election in between: terms do not tell them apart. */
    @Test
    void aMemberIsQuarantinedAfterTheOthersAreRestoredFromOlderCopies() throws IOException {
        try (ServerCluster cluster = ServerCluster.start(directory)) {
            write(cluster, "n1", "a");
            stopAll(cluster);
            for (String id : List.of("n1", "n2")) {
                Folders.copy(cluster.dataDir(id), directory.resolve("copy-" + id));
            }
            cluster.ids().forEach(id -> start(cluster, id));
            write(cluster, "n1", "b");
            cluster.await("that n3 has it, too", ServerCluster.SOON, () -> has(cluster, "n3", "b"));
            stopAll(cluster);
            for (String id : List.of("n1", "n2")) {
                Folders.delete(cluster.dataDir(id));
                Folders.copy(directory.resolve("copy-" + id), cluster.dataDir(id));
                start(cluster, id);
            }
            write(cluster, "n1", "c");
            write(cluster, "n1", "d");
            start(cluster, "n3");
            assertIsApart(cluster, "n3", "b", "c");
        }
    }

    @Test
    @FullCampaign
    void allNodesRaiseAnAlarmIfTheOldMembersReturnAfterAForcedNewCluster() throws IOException {
        try (ServerCluster cluster = ServerCluster.start(directory)) {
            write(cluster, "n1", "a");
            stopAll(cluster);
            cluster.force("n1");
            write(cluster, "n1", "b");
            start(cluster, "n2");
            start(cluster, "n3");
            for (String id : cluster.ids()) {
                cluster.await("alarm of " + id, ServerCluster.SOON, () -> raises(cluster, id, "two-groups"));
            }
            assertThat(cluster.check("n1")).contains("n2", "n3");
            assertThat(cluster.readSoon("n1", "b").status()).isEqualTo(200);
        }
    }

    /** It has committed one key that the others lack, and they have another one. */
    private void assertIsApart(ServerCluster cluster, String id, String its, String theirs) throws IOException {
        cluster.await("alarm of " + id, ServerCluster.SOON, () -> raises(cluster, id, "two-histories"));
        cluster.await(
                "alarm of the leader", // the member's higher term may have brought another one
                ServerCluster.SOON,
                () -> raises(cluster, leader(cluster), "two-histories"));
        String leader = leader(cluster);
        assertThat(cluster.check(leader)).contains("'" + id + "'");
        for (String consistency : List.of("linearizable", "lease", "stale")) {
            ServerCluster.Answer refused = cluster.get(id, "/v1/kv/" + its + "?consistency=" + consistency);
            assertThat(refused.status()).as(consistency).isEqualTo(503);
            assertThat(refused.body()).contains("its group lacks", "alarms");
        }
        assertThat(cluster.get(id, "/v1/watch?from=1").status()).isEqualTo(503);
        assertThat(cluster.put(id, "x", "x").status()).isEqualTo(503);
        assertThat(alarm(cluster, id)).contains("backup --consistency stale");
        Path saved = directory.resolve("saved");
        cluster.command(id, "backup", "--consistency", "stale", "--to", saved.toString());
        assertThat(Files.readString(saved, StandardCharsets.ISO_8859_1))
                .contains(value(its))
                .doesNotContain(value(theirs));
        assertThat(cluster.readSoon("n1", theirs).status()).isEqualTo(200);
        assertThat(cluster.readSoon("n1", its).status()).isEqualTo(404);
    }

    private static String leader(ServerCluster cluster) {
        AtomicReference<String> leader = new AtomicReference<>("");
        cluster.await("a leader", ServerCluster.SOON, () -> {
            cluster.ids().stream().filter(id -> leads(cluster, id)).forEach(leader::set);
            return !"".equals(leader.get());
        });
        return Objects.requireNonNull(leader.get());
    }

    private static boolean leads(ServerCluster cluster, String id) {
        JsonNode status = cluster.status(id);
        return status != null && status.path("role").asString().equals("leader");
    }

    private static String alarm(ServerCluster cluster, String id) {
        return String.valueOf(cluster.status(id));
    }

    private static boolean raises(ServerCluster cluster, String id, String kind) {
        JsonNode status = cluster.status(id);
        return status != null
                && status.path("alarms").findValuesAsString("kind").contains(kind);
    }

    private static boolean has(ServerCluster cluster, String id, String key) {
        try {
            return cluster.get(id, "/v1/kv/" + key + "?consistency=stale").status() == 200;
        } catch (IOException unreachable) {
            return false;
        }
    }

    private static void write(ServerCluster cluster, String id, String key) throws IOException {
        assertThat(cluster.putSoon(id, key, value(key)).status()).isEqualTo(200);
    }

    private static String value(String key) {
        return "value of " + key;
    }

    private static void start(ServerCluster cluster, String id) {
        cluster.startNode(id);
        cluster.awaitServing(id);
    }

    private static void stopAll(ServerCluster cluster) {
        cluster.ids().forEach(id -> stop(cluster, id));
    }

    private static void stop(ServerCluster cluster, String id) {
        cluster.node(id).signal("TERM");
        cluster.node(id).awaitExit(ServerCluster.SOON);
    }
}
