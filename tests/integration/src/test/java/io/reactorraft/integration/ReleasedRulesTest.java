package io.reactorraft.integration;

import static io.reactorraft.integration.RecordedDocuments.lost;
import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.proto.StoredSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Directories keep their version of the coordination's rules while a member is away, and move to the latest version once all members
 * answer. They hold the same before and after. No released server runs here.
 */
@Tag("campaign")
class ReleasedRulesTest {

    @TempDir
    Path directory;

    @Test
    void theFirstRulesChangeWithTheLastMemberAndLocksStay() throws IOException {
        try (RecordedCluster cluster = new RecordedCluster(Released.named("0.3"), directory)) {
            MemberProcesses members = cluster.members();
            cluster.start(List.of("n1", "n2"));
            LockClient early = LockClient.open(members, "n1");
            LockRules.assertFirst(early);
            early.end();
            assertSilenceIsNotNoted(members);
            LockClient withGaps = LockClient.open(members, "n1");
            LockRules.takeBeyondTheLimitOfGaps(withGaps);
            LockClient withLongNames = LockClient.open(members, "n1");
            LockRules.takeBeyondTheQuota(withLongNames);
            JsonNode kept = members.get("n1", "/v1/locks/early");
            LockRules.awaitHeldUpBy(members, "n3");
            assertThat(LockRules.version(members)).isEqualTo(1);

            cluster.start(List.of("n3"));
            LockRules.awaitVersion(members, LockRules.LATEST);
            LockRules.endBeyondTheQuota(withLongNames);
            LockRules.releaseBeyondTheLimitOfGaps(withGaps);
            LockRules.assertSecond(LockClient.open(members, "n3"));
            for (String id : members.ids()) {
                assertThat(members.get(id, "/v1/locks/early")).as("on %s", id).isEqualTo(kept);
            }
        }
    }

    /** Version 1 has no command with which the leader notes that a session has been silent for half of its time. */
    private static void assertSilenceIsNotNoted(MemberProcesses members) {
        long silent = LockClient.open(members, "n1", "6s").session();
        members.await("end of a silent session", new Seldom(() -> {
            Optional<StoredSession> stored = MemberState.caughtUp(members, "n1").session(silent);
            stored.ifPresent(session -> assertThat(session.getSilentMillis()).isZero());
            return stored.isEmpty();
        }));
    }

    /** The members n1 and n2 open a snapshot of 0.7 and the log behind it. The member n3 replays all that 0.4 and 0.7 have written. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void aClusterThatRelease07LeftAtEarlierRulesHoldsAll(int version) throws IOException {
        try (RecordedCluster cluster = RecordedCluster.atRules(version, directory)) {
            MemberProcesses members = cluster.members();
            assertThat(cluster.recorded("status").at("/parts/0/version").asInt())
                    .isEqualTo(version);
            assertThat(cluster.recorded("jobs").path("items").findValuesAsString("id"))
                    .contains("upgraded-before", "upgraded-after");

            cluster.start(List.of("n1", "n2"));
            assertHoldsAll(cluster, "n1");
            LockRules.awaitHeldUpBy(members, "n3");
            assertThat(LockRules.version(members)).isEqualTo(version);

            cluster.start(List.of("n3"));
            LockRules.awaitVersion(members, LockRules.LATEST);
            for (String id : members.ids()) {
                assertHoldsAll(cluster, id);
            }
            // A member knows the HTTP address of another member only once the two are connected.
            members.await(
                    "the recorded members",
                    () -> lost(cluster.recorded("members"), members.get("n1", "/v1/members"), true)
                            .isEmpty());
            assertThat(MemberState.caughtUp(members, "n3").jobs())
                    .isEqualTo(MemberState.caughtUp(members, "n1").jobs());

            KeyClient keys = new KeyClient(members, "n3");
            keys.apply(KeyClient.Write.transaction("", "{'put':'a','text':'1','ttl':'1h'}"));
            assertThat(keys.read("a").body()).isEqualTo("1");
        }
    }

    private static void assertHoldsAll(RecordedCluster cluster, String id) throws IOException {
        MemberProcesses members = cluster.members();
        for (String document : List.of("kv", "settings")) {
            assertThat(lost(cluster.recorded(document), members.get(id, "/v1/" + document), true))
                    .as("%s on %s", document, id)
                    .isEmpty();
        }
        assertThat(cluster.recorded("locks").properties())
                .hasSize(8)
                .allSatisfy(name -> assertThat(lost(name.getValue(), members.get(id, "/v1/" + name.getKey()), true))
                        .isEmpty());
        RaftClient client = cluster.client(id);
        try {
            JsonNode jobs = RecordedJobs.document(
                    requireNonNull(client.coordination().admin().jobs().block(SOON)));
            assertThat(lost(cluster.recorded("jobs"), jobs, true))
                    .as("jobs on %s", id)
                    .isEmpty();
        } finally {
            client.close().block(SOON);
        }
    }
}
