package io.reactorraft.integration;

import static io.reactorraft.integration.RecordedDocuments.lost;
import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Three directories that a cluster of a released commit left behind open in the present server and hold all that they held. The server's
 * documents and routes are those of the release, or more.
 *
 * <p>The recorded clusters use the ports 19700 to 19723.
 */
@Tag("campaign")
abstract class ReleasedDataContract {

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final List<String> ROUTES = List.of(
            "GET /livez",
            "GET /readyz",
            "GET /metrics",
            "GET /v1/kv",
            "GET /v1/kv/empty",
            "PUT /v1/kv/empty",
            "DELETE /v1/kv/empty",
            "POST /v1/transactions",
            "POST /v1/compact",
            "GET /v1/watch",
            "GET /v1/status",
            "GET /v1/leadership",
            "POST /v1/leadership/transfer",
            "GET /v1/members",
            "POST /v1/members",
            "PUT /v1/members",
            "DELETE /v1/members/n1",
            "POST /v1/members/n1/promote",
            "POST /v1/members/n1/replace",
            "GET /v1/settings",
            "PUT /v1/settings",
            "POST /v1/snapshot",
            "GET /v1/backup",
            "GET /v1/sessions",
            "GET /v1/locks",
            "GET /v1/leaderships",
            "POST /v1/sessions",
            "PUT /v1/sessions/1",
            "DELETE /v1/sessions/1",
            "GET /v1/locks/a",
            "PUT /v1/locks/a",
            "DELETE /v1/locks/a",
            "GET /v1/leaderships/a",
            "PUT /v1/leaderships/a",
            "DELETE /v1/leaderships/a");

    @TempDir
    static Path all;

    private static Path directory;
    private static RecordedCluster cluster;
    private static MemberProcesses members;

    private final Released released;

    ReleasedDataContract(Released released) {
        this.released = released;
    }

    @BeforeParameterizedClassInvocation
    static void openTheDirectories(Released released) throws IOException {
        directory = Files.createDirectory(all.resolve(released.commit()));
        cluster = new RecordedCluster(released, directory);
        members = cluster.members();
        cluster.start(members.ids());
        LockRules.awaitVersion(members, LockRules.LATEST);
    }

    @AfterParameterizedClassInvocation
    static void end() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void everyMemberHoldsEveryKeyWithItsRevision() {
        RecordedKeys keys = RecordedKeys.of(released);
        assertThat(keys.alive()).hasSizeGreaterThan(50);
        for (String id : members.ids()) {
            JsonNode now = keys.awaitExpiry(members, id);
            assertThat(now.path("entries")).as("on %s", id).containsExactlyElementsOf(keys.alive());
            assertThat(now.path("revision").asLong()).as("on %s", id).isEqualTo(keys.revision());
        }
    }

    /** The test of all keys compares deadlines and sessions. This test shows that the record has such keys, and reads their history. */
    @Test
    void everyMemberKnowsTheTransactionsTheLifetimesAndTheCompaction() {
        JsonNode then = MemberProcesses.read(released.file("kv.json"));
        assertThat(then.findValues("expiresAt")).hasSize(released.hasTransactions() ? 4 : 0);
        assertThat(then.findValues("session")).hasSize(released.hasTransactions() ? 2 : 0);
        if (!released.hasTransactions()) {
            return;
        }
        for (String id : members.ids()) {
            KeyClient client = new KeyClient(members, id);
            assertThat(client.read("early/10?revision=4").body()).contains("problem:compacted");
            assertThat(client.read("early/10?revision=5").body()).isEqualTo("value 10");
            for (String half : List.of("early", "late")) {
                String range = "/v1/kv?prefix=transactions/" + half + "/";
                long first = members.get(id, range).at("/entries/0/revision").asLong() - 1;
                assertThat(keysOf(id, range + "&revision=" + (first - 1)))
                        .containsExactly("transactions/" + half + "/replaced");
                // A read inside a transaction answers the state at its end.
                assertThat(keysOf(id, range + "&revision=" + first))
                        .containsExactly("transactions/" + half + "/a", "transactions/" + half + "/b");
                assertThat(client.read("lifetimes/" + half + "/expired").status())
                        .isEqualTo(404);
            }
        }
    }

    private static List<String> keysOf(String id, String range) {
        return members.get(id, range).path("entries").findValuesAsString("key");
    }

    /** Two members open a snapshot and the log after it. The third replays the whole log, with requests that later rules refuse. */
    @Test
    void everyMemberHoldsEveryLockWithItsWaiters() {
        if (!released.hasLocks()) {
            assertThat(released.file("locks.json")).doesNotExist();
            LockClient first = LockClient.open(members, "n3");
            assertThat(first.take("stock", 1))
                    .as("the cluster has gained locks")
                    .isGreaterThan(first.session());
            return;
        }
        JsonNode then = MemberProcesses.read(released.file("locks.json"));
        assertThat(then.size()).isEqualTo(8);
        for (String id : members.ids()) {
            then.properties()
                    .forEach(name -> assertThat(lost(name.getValue(), members.get(id, "/v1/" + name.getKey()), true))
                            .as("%s on %s", name.getKey(), id)
                            .isEmpty());
        }
        JsonNode early = then.path("locks/early");
        LockClient holder = new LockClient(members, "n1", early.path("session").asLong());
        LockClient waiter =
                new LockClient(members, "n3", early.at("/waiting/0/session").asLong());
        holder.assertRefused("PUT", "never-taken", 50, 409, "request");
        holder.release("early", 1);
        assertThat(waiter.take("early", 1))
                .isGreaterThan(then.at("/locks~1second/fence").asLong());
    }

    /** The early jobs are in the snapshots of two members, and the late jobs only in the logs. */
    @Test
    void everyMemberRemembersEveryJobAndNoFiringRunsAgain() throws IOException {
        if (!released.hasClient()) {
            assertThat(released.file("jobs.json")).doesNotExist();
            return;
        }
        JsonNode then = MemberProcesses.read(released.file("jobs.json"));
        int jobs = released.hasRetries() ? 12 : 10;
        assertThat(then.path("items").size()).isEqualTo(jobs);

        List<StoredJob> replayed = MemberState.caughtUp(members, "n3").jobs();
        assertThat(replayed).hasSize(jobs);
        for (String id : List.of("n1", "n2")) {
            assertThat(MemberState.caughtUp(members, id).jobs()).as("on %s", id).isEqualTo(replayed);
        }
        RaftClient client = cluster.client("n1");
        try {
            JsonNode now = RecordedJobs.document(
                    requireNonNull(client.coordination().admin().jobs().block(SOON)));
            assertThat(lost(then, now, true)).isEmpty();
            assertOnlyTheRequestedRunFollows(client.coordination(), "early-requested");
            assertOnlyTheRequestedRunFollows(client.coordination(), "late-requested");
        } finally {
            client.close().block(SOON);
        }
    }

    /** The release has run the job's only firing. An operator asked for a further run when the job had no owner. */
    private static void assertOnlyTheRequestedRunFollows(Coordination coordination, String id) {
        JobStatus before = job(coordination, id);
        List<Firing> firings = new CopyOnWriteArrayList<>();
        Disposable running = coordination
                .schedule(Job.of(id, RecordedJobs.ONCE), firing -> Mono.fromRunnable(() -> firings.add(firing)))
                .subscribe();
        members.await(
                "second run of " + id, () -> job(coordination, id).counts().succeeded() >= 2);
        assertThat(firings).extracting(Firing::manual).containsExactly(true);
        assertThat(firings.get(0).fencingToken())
                .isGreaterThan(requireNonNull(before.lastRun()).fencingToken());
        assertThat(job(coordination, id).nextFiring()).isEqualTo(before.nextFiring());
        running.dispose();
    }

    private static JobStatus job(Coordination coordination, String id) {
        return requireNonNull(coordination.admin().jobs().block(SOON)).items().stream()
                .filter(job -> job.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** A repeat gets the first answer. It is refused if its number was settled, or if its writer was closed. */
    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the test is run once more, in another situation
    void aNumberedWriteIsNotAppliedAgain() throws IOException {
        if (!released.hasClient()) {
            assertThat(released.file("numbered.jsonl")).doesNotExist();
            return;
        }
        List<String> lines = Files.readAllLines(released.file("numbered.jsonl"));
        assertThat(lines).hasSize(10);
        for (String line : lines) {
            JsonNode write = JSON.readTree(line);
            for (String id : members.ids()) {
                String answer = cluster.ask(id, write.path("route").asString(), write.path("request"));
                if (write.has("refusal")) {
                    assertThat(answer)
                            .as("%s on %s", line, id)
                            .contains(write.path("refusal").asString());
                } else {
                    assertThat(lost(write.path("answer"), JSON.readTree(answer), true))
                            .as("%s on %s: %s", line, id, answer)
                            .isEmpty();
                }
            }
        }
        everyMemberHoldsEveryKeyWithItsRevision();
    }

    @Test
    void membersAndSettingsAreTheSame() {
        for (String document : List.of("members", "settings")) {
            assertThat(lost(
                            MemberProcesses.read(released.file(document + ".json")),
                            members.get("n1", "/v1/" + document),
                            true))
                    .isEmpty();
        }
    }

    /** The window of these keys is over: a repeated write is refused, or answered as the first one was. */
    @Test
    void aWriteThatWasMadeUnderAnIdempotencyKeyIsNotMadeAgain() throws IOException {
        for (String line : Files.readAllLines(released.file("once.txt"))) {
            String[] words = line.split(" ", 2);
            String number = words[0].substring(words[0].length() - 1);
            HttpResponse<String> answer =
                    finalAnswer("PUT", "/v1/kv/once/" + number, "once " + number, "Idempotency-Key", words[0]);
            assertThat(answer.statusCode() == 409 ? words[1] : answer.body())
                    .as(answer.body())
                    .isEqualTo(words[1]);
        }
    }

    @Test
    void documentsKeepTheirFields() {
        for (String document : List.of("kv", "status")) {
            assertThat(lost(
                            MemberProcesses.read(released.file(document + ".json")),
                            members.get("n1", "/v1/" + document),
                            false))
                    .as(document)
                    .isEmpty();
        }
    }

    /** The question is wrong everywhere, so that nothing is changed: only an unknown route or method is of interest. */
    @Test
    void everyRouteTakesItsMethods() throws Exception {
        for (String route : ROUTES) {
            String[] words = route.split(" ", 2);
            HttpRequest request = HttpRequest.newBuilder(members.uri("n1", words[1] + "?no-such-parameter=1"))
                    .method(words[0], HttpRequest.BodyPublishers.noBody())
                    .build();
            HttpResponse<InputStream> answer = members.http().send(request, HttpResponse.BodyHandlers.ofInputStream());
            answer.body().close(); // some of them are endless
            assertThat(answer.statusCode()).as(route).isNotIn(404, 405);
        }
    }

    @Test
    void aBackupIsRestored() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        Path folder = directory.resolve("restored");
        try (MemberProcesses restored =
                new MemberProcesses(folder, "restored", ports.subList(0, 1), ports.subList(1, 2))) {
            List<String> command = new ArrayList<>(
                    List.of("restore", "--from", released.file("store.backup").toString()));
            command.addAll(List.of("--data-dir", folder.resolve("n1").toString(), "--id", "n1"));
            command.addAll(List.of("--cluster-id", "restored", "--initial-cluster", restored.initialCluster()));
            InThisJvm.run(command);
            restored.start("n1", QuickStart.jar());
            restored.awaitReady("n1");
            RecordedKeys keys = RecordedKeys.of(released);
            List<JsonNode> withoutSession =
                    keys.alive().stream().filter(entry -> !entry.has("session")).toList();
            assertThat(values(keys.awaitExpiry(restored, "n1").path("entries"))).isEqualTo(values(withoutSession));
        }
    }

    /** Asks n1, and again if an election comes in between. */
    private static HttpResponse<String> finalAnswer(String method, String path, String body, String... headers) {
        return FinalAnswer.await(members, () -> members.send("n1", method, path, body, headers));
    }

    private static List<String> values(Iterable<JsonNode> entries) {
        List<String> values = new ArrayList<>();
        entries.forEach(entry -> values.add(entry.path("key") + "=" + entry.path("value") + entry.path("expiresAt")));
        return values;
    }
}
