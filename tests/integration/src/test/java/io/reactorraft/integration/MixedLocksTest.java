package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.reactorraft.coordination.proto.StoredSession;
import io.reactorraft.coordination.store.proto.HashReport;
import io.reactorraft.coordination.store.proto.HashReports;
import io.reactorraft.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the first release with locks is upgraded member by member, and one member goes back meanwhile. Locks and waiters stay.
 * Version 1 of the coordination's rules holds until the last member is upgraded, and the states of the members never differ.
 */
@Tag("campaign")
@ExtendWith(FirstFailureStands.class)
class MixedLocksTest {
    private static final String TOKEN = "a-token-that-may-do-everything";
    private static final String KEPT = "kept";

    /** Ranges of request numbers that the session of a client may have. */
    private static final int MAX_RANGES = 1_000;

    private static final int BEYOND_THE_GAPS = 10 * MAX_RANGES;

    /** So many of the long names take more than the 16 MiB that version 2 allows. */
    private static final int LONG_NAMES = 11_100;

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
    void locksStayAndTheRulesChangeWithTheLastMember() {
        List<String> released = Released.COMMIT_5D91A31C.server();
        members.ids().forEach(id -> start(id, released));
        members.ids().forEach(members::awaitReady);
        LockClient holder = lastingSession();
        LockClient waiter = lastingSession();
        long fence = holder.take(KEPT, 1);
        waiter.queue(KEPT, 1);
        JsonNode kept = members.get("n1", "/v1/locks/" + KEPT);
        assertFirstRules("n1");

        exchange("n1", QuickStart.jar(), kept);
        assertFirstRules("n1");
        assertFirstRules("n2");
        assertSilenceIsNotNoted();
        exchange("n2", QuickStart.jar(), kept);
        exchange("n1", released, kept);
        assertFirstRules("n2");
        exchange("n1", QuickStart.jar(), kept);

        long beforeTheLimits = appliedIndex();
        LockClient withGaps = takeBeyondTheLimitOfGaps();
        LockClient withLongNames = takeBeyondTheQuota();
        assertAllReportOneHash(beforeTheLimits);
        sameState();
        assertThat(version()).isEqualTo(1);

        exchange("n3", QuickStart.jar(), kept);
        members.await("version 2 of the rules", () -> version() == 2);
        withLongNames.assertRefused("PUT", "one-more", LONG_NAMES + 1, 503, "use shorter names");
        withLongNames.end();
        withGaps.assertRefused("PUT", "further", 2 * BEYOND_THE_GAPS, 409, "gaps");
        withGaps.release("beyond", BEYOND_THE_GAPS);
        assertSecondRules("n1");
        awaitNotedSilence();

        holder.release(KEPT, 1);
        assertThat(waiter.take(KEPT, 1)).isGreaterThan(fence);
        sameState();
    }

    private void assertFirstRules(String id) {
        LockClient client = LockClient.open(members, id);
        client.take("a", 1);
        client.take("same-number", 1);
        client.release("misspelt", 1);
        client.release("a", 2);
        client.assertRefused("PUT", "free", 2, 409, "problem:locked");
        assertThat(members.get(id, "/v1/locks/a").path("session").asLong()).isEqualTo(client.session());
        assertThat(sameState().session(client.session()).orElseThrow().getCaller())
                .isZero();
        client.end();
    }

    private void assertSecondRules(String id) {
        LockClient client = LockClient.open(members, id);
        client.take("a", 1);
        client.assertRefused("PUT", "same-number", 1, 409, "problem:refused");
        client.assertRefused("DELETE", "misspelt", 1, 409, "problem:refused");
        client.release("a", 1);
        client.assertRefused("PUT", "free", 1, 409, "problem:request-over");
        assertThat(sameState().session(client.session()).orElseThrow().getCaller())
                .isNotZero();
        client.end();
    }

    /** An upgraded member leads, and proposes to note the silence after half of the session's time. */
    private void assertSilenceIsNotNoted() {
        long silent = LockClient.open(members, "n1", "6s").session();
        members.await("end of a silent session", () -> {
            Optional<StoredSession> stored = sameState().session(silent);
            stored.ifPresent(session -> assertThat(session.getSilentMillis()).isZero());
            return stored.isEmpty();
        });
    }

    /** On a slow machine a session may end between two looks. Then another session is tried. */
    private void awaitNotedSilence() {
        long[] silent = {0};
        members.await("note of a session's silence", () -> {
            Optional<StoredSession> stored = sameState().session(silent[0]);
            if (stored.isEmpty()) {
                silent[0] = LockClient.open(members, "n1", "6s").session();
            }
            return stored.filter(session -> session.getSilentMillis() > 0).isPresent();
        });
    }

    /** Version 1 grants the lock, and refuses its release. */
    private LockClient takeBeyondTheLimitOfGaps() {
        LockClient client = lastingSession();
        ServerCluster.eachOf(numbers(MAX_RANGES), number -> client.release("gap", 2 * Long.parseLong(number)));
        client.take("beyond", BEYOND_THE_GAPS);
        client.assertRefused("DELETE", "beyond", BEYOND_THE_GAPS, 503, "ranges are closed");
        return client;
    }

    private LockClient takeBeyondTheQuota() {
        LockClient client = lastingSession();
        ServerCluster.eachOf(
                numbers(LONG_NAMES), number -> client.take("€".repeat(507) + number, Long.parseLong(number)));
        return client;
    }

    private static List<String> numbers(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
    }

    /** Once a minute the leader asks for the hashes, and each member computes its own with the code of its release. */
    private void assertAllReportOneHash(long afterIndex) {
        long[] seen = {afterIndex};
        members.await("hashes of all members", () -> {
            if (appliedIndex() == seen[0]) {
                return false;
            }
            MemberState state = MemberState.of(members, "n1");
            seen[0] = state.index();
            HashReports reports = state.store().getHashReports();
            assertThat(reports.getReportsList().stream()
                            .map(HashReport::getHash)
                            .distinct())
                    .as("%s", reports)
                    .hasSizeLessThan(2);
            return reports.getIndex() > afterIndex
                    && reports.getReportsCount() == members.ids().size();
        });
    }

    /** The state that all members have at one index. */
    private MemberState sameState() {
        List<MemberState> states = new ArrayList<>();
        members.await("snapshots at one index", () -> {
            states.clear();
            members.ids().forEach(id -> members.get(id, "/v1/kv?limit=1")); // a linearizable read lets it catch up
            members.ids().forEach(id -> states.add(MemberState.of(members, id)));
            return states.stream().map(MemberState::index).distinct().count() == 1;
        });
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

    private int version() {
        return members.get("n1", "/v1/status")
                .path("parts")
                .path(0)
                .path("version")
                .asInt();
    }
}
