package io.reactorraft.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Alarm;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Role;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.http.HttpFixture.Response;
import io.reactorraft.server.http.OpenApiContract.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Real requests, and the answers of a real port, are as the served OpenAPI document says. */
class OpenApiAnswersTest {

    private static final String IDEMPOTENCY_KEY = "3f2b8c1e-5d4a-4b6f-9c7e-1a2b3c4d5e6f";

    private final HttpFixture http = new HttpFixture().running();
    private final OpenApiContract contract =
            new OpenApiContract(http.get("/v1/openapi.json").json());
    private final Set<String> succeeded = new HashSet<>();

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    @Tag("slow")
    void everyOperationSucceedsAsDocumented() {
        long session = openSessions();
        useNames("/v1/leaderships", session, 1);
        useNames("/v1/locks", session, 11);
        useKeys(session);
        useTransactions(session);
        useJobs();
        freeLock(session);
        endSession(session);
        useHistory();
        changeCluster();
        readMember();

        assertThat(contract.operations()).map(Operation::toString).hasSameElementsAs(succeeded);
    }

    private long openSessions() {
        call(200, "POST /v1/sessions?client=first&time=10m");
        long session = json(200, "POST /v1/sessions", "{'client':'second','time':'10m'}")
                .path("session")
                .asLong();
        call(200, "PUT /v1/sessions/" + session);
        call(200, "GET /v1/sessions/" + session);
        assertThat(call(200, "GET /v1/sessions?prefix=s&after=0&limit=5&consistency=stale")
                        .json()
                        .path("sessions"))
                .hasSize(1);
        return session;
    }

    private void useNames(String path, long session, int request) {
        String name = path + "/job" + request;
        String asked = name + "?session=" + session + "&request=";
        call(404, "GET " + name);
        call(200, "PUT " + asked + request + "&wait=1s");
        call(409, "PUT " + asked + (request + 1));
        CompletableFuture<Response> waiter =
                http.exchange("PUT", asked + (request + 2) + "&wait=1m", "").toFuture();
        http.exchange("GET", name, "")
                .repeat()
                .filter(held -> !held.json().path("waiting").isEmpty())
                .blockFirst(HttpFixture.SOON);
        call(200, "GET " + name);
        assertThat(call(200, "GET " + path + "?prefix=j&after=j&limit=5&consistency=lease")
                        .body())
                .contains("job");
        call(200, "DELETE " + asked + request);
        assertThat(waiter).succeedsWithin(HttpFixture.SOON);
        call(409, "PUT " + asked + request);
    }

    private void useKeys(long session) {
        // Generated clients encode the slashes of a key.
        String tag = put(200, "a%2Fb", "If-None-Match", "*", "Idempotency-Key", IDEMPOTENCY_KEY)
                .header("ETag");
        assertThat(http.get("/v1/kv/a/b").status()).isEqualTo(200);
        put(422, "other", "Idempotency-Key", IDEMPOTENCY_KEY);
        put(412, "a%2Fb?lock=none&fence=1", "If-Match", tag);
        put(200, "timed?ttl=6m");
        put(200, "owned?session=" + session);
        call(200, "GET /v1/kv/a%2Fb?revision=1&consistency=stale", "If-Match", tag);
        call(304, "GET /v1/kv/a%2Fb", "If-None-Match", tag);
        call(412, "GET /v1/kv/timed", "If-Match", tag);
        call(200, "GET /v1/kv/timed");
        call(200, "GET /v1/kv/owned");
        assertThat(call(200, "GET /v1/kv?prefix=&after=a&limit=9&revision=3")
                        .json()
                        .path("entries"))
                .hasSize(3);
        call(200, "GET /v1/kv?fold=true");
        call(412, "DELETE /v1/kv/timed", "If-Match", tag);
        call(200, "DELETE /v1/kv/timed");
        call(404, "GET /v1/kv/timed");
    }

    private void useTransactions(long session) {
        long fence = call(200, "PUT /v1/locks/stock?request=21&session=" + session)
                .json()
                .path("fence")
                .asLong();
        String transaction = """
                {'if':   [{'key':'a/b','revision':1}, {'key':'c','exists':false}, {'key':'owned','session':%d},
                          {'lock':'stock','fence':%d}],
                 'then': [{'deletePrefix':'a/'}, {'delete':'b'}, {'put':'c','base64':'5432','ttl':'6m'},
                          {'put':'d','text':'tea','session':%d}, {'put':'encoded','value':'dGU='}]}
                """.formatted(session, fence, session);
        json(200, "POST /v1/transactions", transaction);
        json(412, "POST /v1/transactions", transaction);
    }

    private void useJobs() {
        ScheduledJob job = new ScheduledJob(http, "shop/invoices");
        job.finish(job.begin(), RunOutcome.RUN_FAILED, "no paper");
        job.begin();
        for (String action : List.of("run", "pause", "resume")) {
            json(200, "POST /v1/jobs/" + action, "{'id':'shop/invoices'}");
            json(404, "POST /v1/jobs/" + action, "{'id':'shop/none'}");
        }
        assertThat(call(200, "GET /v1/jobs?prefix=shop/&after=a&limit=5&consistency=stale")
                        .body())
                .contains("openRun", "lastRun", "error");
    }

    private void freeLock(long session) {
        long fence = call(200, "GET /v1/locks/stock").json().path("fence").asLong();
        json(409, "POST /v1/free", "{'lock':'stock','fence':" + (fence + 1) + "}");
        assertThat(json(200, "POST /v1/free", "{'lock':'stock','fence':" + fence + "}")
                        .path("session")
                        .asLong())
                .isEqualTo(session);
        assertThat(call(200, "GET /v1/locks").body()).contains("freed");
    }

    private void endSession(long session) {
        call(200, "DELETE /v1/sessions/" + session);
        call(410, "GET /v1/sessions/" + session);
        call(410, "PUT /v1/sessions/" + session);
        call(410, "PUT /v1/locks/late?request=31&session=" + session);
        put(410, "late?session=" + session);
    }

    private void useHistory() {
        Response watched = stream("/v1/watch?prefix=&from=1", "event: no-leader", text -> {
            if (text.contains("session-ended")) {
                http.watches.failAll(Problem.noLeader("cut off", null));
            }
        });
        assertThat(watched.body()).contains("event: put", "event: delete", "\"more\"", "\"cause\"", "event: no-leader");
        call(410, "POST /v1/compact?revision=1000");
        call(200, "POST /v1/compact");
        call(410, "GET /v1/watch", "Last-Event-ID", "1");
        call(410, "GET /v1/kv?revision=1");
        call(410, "GET /v1/kv/c?revision=1000");
    }

    private void changeCluster() {
        http.node.succession(new Peer.Succession(5, "it is a learner"));
        json(200, "PUT /v1/members", "[{'id':'n1','address':'127.0.0.1:7001'}]");
        json(200, "POST /v1/members", "{'id':'n2','address':'127.0.0.1:7002','learner':true}");
        call(200, "POST /v1/members/n2/promote");
        String shown = call(200, "GET /v1/members").body();
        assertThat(shown).contains("leaderPriority");
        json(200, "PUT /v1/members", shown);
        json(200, "POST /v1/members/n2/replace", "{'dataId':'0a1b'}");
        call(200, "DELETE /v1/members/n2?dataId=0a1b");
        json(200, "POST /v1/leadership/transfer", "{'to':'n1'}");
        json(409, "POST /v1/leadership/transfer", "{'to':'n9'}");
        json(200, "PUT /v1/settings", call(200, "GET /v1/settings").body());
        json(200, "PUT /v1/settings", "{'quota':'1MiB'}");
        send(507, "PUT /v1/kv/large", "x".repeat(Commands.MAX_VALUE_BYTES), "Content-Type", "application/octet-stream");
    }

    private void readMember() {
        call(200, "POST /v1/snapshot");
        call(200, "GET /v1/leadership", "Accept", "application/json");
        stream("/v1/leadership", "data: ", text -> {});
        List.of(
                        "/v1/status",
                        "/v1/access",
                        "/v1/backup?consistency=stale",
                        "/v1/openapi.json",
                        "/metrics",
                        "/livez",
                        "/livez/loop",
                        "/readyz?exclude=leader,log",
                        "/readyz/log",
                        "/",
                        "/page/main.js",
                        "/page/style.css")
                .forEach(uri -> call(200, "GET " + uri));
        List.of("/livez/none", "/readyz/none", "/page/none.js").forEach(uri -> call(404, "GET " + uri));
    }

    @Test
    void aMemberInTroubleAnswersAsDocumented() {
        http.node.hearOtherMember();
        http.node.succession(new Peer.Succession(0, null));
        call(200, "GET /v1/status");

        http.node.membership.add(Member.voter("n2", "n2:7001")).block(HttpFixture.SOON);
        http.node.contact(new Peer.Contact(
                false, Instant.EPOCH, "refused", Instant.EPOCH, Duration.ofMillis(1), Duration.ofMillis(-2)));
        http.node.alarms(
                new Alarm(Alarm.Kind.NO_LEADER, "nobody leads"),
                new Alarm(Alarm.Kind.STATE_DIFFERS, "the hashes at index 7 differ"));
        http.node.catchUps(new CatchUp("n1", CatchUp.Phase.RECEIVING, 100, 300, 40, Duration.ofSeconds(2)));
        http.node.leadership(4, Role.CANDIDATE, null);
        http.node.stall(Probes.STALLED);

        assertThat(call(200, "GET /v1/status").body()).contains("divergence", "votedFor", "cannotLead", "receiving");
        call(200, "GET /v1/leadership", "Accept", "application/json");
        List.of("/livez", "/livez/loop", "/readyz", "/readyz/leader").forEach(uri -> call(503, "GET " + uri));
    }

    @Test
    void theFailuresOfTheNodeAreAnsweredAsDocumented() {
        http.node.failing(new RaftException.NotLeader("nobody leads", null));
        put(503, "a");
        http.node.failing(new RaftException.Overloaded("too much waits", Duration.ofSeconds(1)));
        put(503, "a");
        http.node.failing(RaftException.Overloaded.diskFull("no room", Duration.ofSeconds(1)));
        put(507, "a");
        http.node.failing(new RaftException.OutcomeUnknown("no answer"));
        put(504, "a");
        call(504, "GET /v1/kv/a");
    }

    @Test
    @Tag("slow")
    void everyOperationRefusesAsDocumented() {
        try (HttpFixture starting = new HttpFixture()) {
            for (Operation operation : contract.operations()) {
                String path = operation.pathWith("1");
                Response misdirected = http.send(operation.method(), path, "", "Host", "other.example.org");
                assertThat(misdirected.status()).isEqualTo(421);
                operation.checkAnswer(misdirected);
                operation.checkAnswer(http.send(operation.method(), path + "?unknown=1", ""));
                operation.checkAnswer(starting.send(operation.method(), path + "?unknown=1", ""));
                if (!operation.method().equals("GET")) {
                    operation.checkAnswer(http.send(operation.method(), path, "text", "Content-Type", "text/plain"));
                    operation.checkAnswer(http.send(
                            operation.method(), path, " ".repeat(9 << 10), "Content-Type", "application/json"));
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void theDocumentSaysWhoNeedsATokenAndEveryKnownCallerMayReadIt(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), "reads read\nnarrow write:orders/ orders\n");
        try (HttpFixture guarded = new HttpFixture(new SecurityFiles(null, null, tokens, Set.of())).running()) {
            for (Operation operation : contract.operations()) {
                String uri = operation.pathWith("1") + "?unknown=1";
                Response stranger = guarded.send(operation.method(), uri, "");
                assertThat(stranger.status() != 401)
                        .as("%s is open", operation)
                        .isEqualTo(operation.entry().has("security"));
                operation.checkAnswer(stranger);
                operation.checkAnswer(guarded.send(operation.method(), uri, "", "Authorization", "Bearer narrow"));
            }
            for (String token : List.of("reads", "narrow")) {
                for (String path : List.of("/v1/openapi.json", "/v1/access", "/v1/status")) {
                    Response answer = guarded.get(path, "Authorization", "Bearer " + token);
                    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
                    contract.operation("GET", path).checkAnswer(answer);
                }
            }
        }
    }

    @Test
    void anUndocumentedFieldOfAnEventOrOfARequestIsNoticed() {
        Response real = stream("/v1/leadership", "data: ", text -> {});
        byte[] changed = real.body().replace("{", "{\"uptime\":1,").getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> contract.operation("GET", "/v1/leadership")
                        .checkAnswer(new Response(200, real.headers(), changed)))
                .hasMessageContaining("uptime");
        assertThatThrownBy(() -> json(400, "POST /v1/transactions", "{'then':[{'delete':'a','force':true}]}"))
                .hasMessageContaining("force");
    }

    private Response call(int status, String request, String... headers) {
        return send(status, request, "", headers);
    }

    private Response put(int status, String key, String... headers) {
        String[] all = Stream.concat(Stream.of("Content-Type", "application/octet-stream"), Stream.of(headers))
                .toArray(String[]::new);
        return send(status, "PUT /v1/kv/" + key, "tea", all);
    }

    /** The body may have single quotes. */
    private JsonNode json(int status, String request, String body) {
        return send(status, request, body.replace('\'', '"'), "Content-Type", "application/json")
                .json();
    }

    private Response send(int status, String request, String body, String... headers) {
        String[] methodAndUri = request.split(" ", 2);
        Map<String, String> named = new HashMap<>();
        for (int i = 0; i < headers.length; i += 2) {
            named.put(headers[i], headers[i + 1]);
        }
        Operation operation = contract.operation(methodAndUri[0], methodAndUri[1]);
        operation.checkRequest(methodAndUri[1], named, body);
        return checked(operation, status, http.send(methodAndUri[0], methodAndUri[1], body, headers));
    }

    /** Reads up to the end of the event that contains {@code last}. The listener gets all text so far. */
    private Response stream(String uri, String last, Consumer<String> listener) {
        Operation operation = contract.operation("GET", uri);
        operation.checkRequest(uri, Map.of(), "");
        Response answer = http.client()
                .get()
                .uri(uri)
                .response((head, content) -> content.asString()
                        .scan(String::concat)
                        .doOnNext(listener)
                        .filter(text -> text.contains(last) && text.endsWith("\n\n"))
                        .map(text -> new Response(
                                head.status().code(), head.responseHeaders(), text.getBytes(StandardCharsets.UTF_8))))
                .blockFirst(HttpFixture.SOON);
        return checked(operation, 200, requireNonNull(answer));
    }

    private Response checked(Operation operation, int status, Response answer) {
        assertThat(answer.status()).as("%s: %s", operation, answer.body()).isEqualTo(status);
        operation.checkAnswer(answer);
        if (status == 200) {
            succeeded.add(operation.toString());
        }
        return answer;
    }
}
