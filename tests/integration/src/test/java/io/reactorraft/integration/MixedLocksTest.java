package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.store.proto.HashReport;
import io.reactorraft.coordination.internal.store.proto.HashReports;
import io.reactorraft.coordination.proto.StoredSession;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A cluster of the latest release is upgraded member by member, and one member is rolled back meanwhile. Locks and waiters stay, and the
 * states of the members never differ.
 */
@FullCampaign
class MixedLocksTest {
    private static final String TOKEN = "a-token-that-may-do-everything";
    private static final String KEPT = "kept";

    /** A round of hashes is left out if leadership changes at the wrong moment. */
    private static final Duration SEVERAL_ROUNDS = Duration.ofMinutes(5);

    @TempDir
    Path directory;

    private MemberProcesses members;

    /** Sessions that last through the upgrade. */
    private final List<LockClient> lasting = new ArrayList<>();

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(directory.resolve("tokens"), TOKEN + " admin operator\n");
        List<Integer> ports = FreePorts.find(6);
        members = new MemberProcesses(directory, "mixed-locks", ports.subList(0, 3), ports.subList(3, 6));
        members.showToken(TOKEN);
    }

    @AfterEach
    void end() {
        members.close();
    }

    @Test
    void locksAndRulesStay() {
        List<String> released = Released.latest().server();
        members.ids().forEach(id -> start(id, released));
        members.ids().forEach(members::awaitReady);
        LockRules.awaitVersion(members, LockRules.LATEST);
        LockClient holder = lastingSession();
        LockClient waiter = lastingSession();
        long fence = holder.take(KEPT, 1);
        waiter.queue(KEPT, 1);
        JsonNode kept = members.get("n1", "/v1/locks/" + KEPT);

        exchange("n1", QuickStart.jar(), kept);
        assertSecondRules("n1");
        assertSecondRules("n2");
        members.awaitLeading("n3"); // a released member leads the upgraded one, too
        assertSecondRules("n1");
        members.awaitLeading("n1");
        awaitNotedSilence();
        members.awaitLeading("n3");
        assertReleasedMembersReportOneHash(appliedIndex());
        exchange("n1", released, kept);
        assertSecondRules("n2");
        members.ids().forEach(id -> exchange(id, QuickStart.jar(), kept));

        holder.release(KEPT, 1);
        assertThat(waiter.take(KEPT, 1)).isGreaterThan(fence);
        sameState();
    }

    private void assertSecondRules(String id) {
        LockClient client = LockClient.open(members, id);
        LockRules.assertSecond(client);
        assertThat(sameState().session(client.session()).orElseThrow().getCaller())
                .isNotZero();
        client.end();
    }

    /** On a slow machine a session may end between two looks. Then another session is tried. */
    private void awaitNotedSilence() {
        long[] silent = {0};
        members.await("note of a session's silence", new Seldom(() -> {
            Optional<StoredSession> stored = sameState().session(silent[0]);
            if (stored.isEmpty()) {
                silent[0] = LockClient.open(members, "n1", "6s").session();
            }
            return stored.filter(session -> session.getSilentMillis() > 0).isPresent();
        }));
    }

    /** Once a minute a released leader asks for hashes by a command. The upgraded member applies the reports, and sends none. */
    private void assertReleasedMembersReportOneHash(long afterIndex) {
        long[] seen = {afterIndex};
        members.await("hashes of the released members", SEVERAL_ROUNDS, new Seldom(() -> {
            lasting.forEach(LockClient::heartbeat); // a quiet state is not asked about
            if (appliedIndex() == seen[0]) {
                return false;
            }
            MemberState state = MemberState.caughtUp(members, "n1");
            seen[0] = state.index();
            HashReports reports = state.store().getHashReports();
            assertThat(reports.getReportsList().stream()
                            .map(HashReport::getHash)
                            .distinct())
                    .as("%s", reports)
                    .hasSizeLessThan(2);
            return reports.getIndex() > afterIndex
                    && reports.getReportsCount() == members.ids().size() - 1;
        }));
    }

    /** The state that all members have at one index. */
    private MemberState sameState() {
        List<MemberState> states = new ArrayList<>();
        members.await("snapshots at one index", () -> {
            states.clear();
            members.ids().forEach(id -> states.add(MemberState.caughtUp(members, id)));
            return states.stream().map(MemberState::index).distinct().count() == 1;
        });
        for (String id : members.ids()) {
            assertThat(members.get(id, "/v1/status").path("alarms").toString())
                    .doesNotContain("divergence", "state-differs", "outcome-differs");
        }
        MemberState first = states.get(0);
        for (MemberState other : states) {
            assertThat(other.store()).isEqualTo(first.store());
            assertThat(other.locks()).hasSameSizeAs(first.locks());
            for (int i = 0; i < first.locks().size(); i++) {
                assertThat(other.locks().get(i)).isEqualTo(first.locks().get(i));
            }
        }
        return first;
    }

    /** Restarts the member with this server and lets it lead. The lock keeps its holder, its fencing token and its waiter. */
    private void exchange(String id, List<String> server, JsonNode kept) {
        members.stop(id);
        start(id, server);
        members.awaitReady(id);
        members.awaitLeading(id);
        lasting.forEach(LockClient::heartbeat);
        for (String each : members.ids()) {
            assertThat(members.get(each, "/v1/locks/" + KEPT)).as("on %s", each).isEqualTo(kept);
        }
    }

    private void start(String id, List<String> server) {
        members.start(
                id, server, List.of("--http-tokens", directory.resolve("tokens").toString()));
    }

    private LockClient lastingSession() {
        LockClient client = LockClient.open(members, "n1");
        lasting.add(client);
        return client;
    }

    private long appliedIndex() {
        return members.get("n1", "/v1/status").path("appliedIndex").asLong();
    }
}
