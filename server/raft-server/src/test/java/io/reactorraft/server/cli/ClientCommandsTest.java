package io.reactorraft.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftVersion;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.member.FakeServers;
import io.reactorraft.server.member.Server;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The commands that ask a cluster, against a server that answers. */
@Tag("slow")
class ClientCommandsTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final Server server = FakeServers.whole();
    private final String endpoint =
            "http://" + requireNonNull(server.start().block(SOON)).http();

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    @Test
    void whatIsPutIsWhatIsGot() throws IOException {
        assertThat(run("put", "a key/ä", "grüße")).isEqualTo(new Ran(0, "revision 1\n", ""));
        assertThat(run("get", "a key/ä")).isEqualTo(new Ran(0, "grüße", ""));
        assertThat(run("get", "a key/ä", "-o", "json").out())
                .isEqualTo("{\"key\":\"a key/ä\",\"value\":\"Z3LDvMOfZQ==\",\"revision\":1}\n");

        Path file = directory.resolve("value");
        Files.write(file, new byte[] {0, 1, 2});
        assertThat(run("put", "b", "--file", file.toString(), "-o", "json").out())
                .isEqualTo("{\"revision\":2,\"term\":3,\"index\":2}\n");
        assertThat(run("get", "b").out()).isEqualTo("\0\1\2");
        run("put", "b", "new");
        assertThat(run("get", "b", "--revision", "2").out()).isEqualTo("\0\1\2");
    }

    @Test
    void aLeadingSlashIsNamed() {
        for (Ran ran : List.of(run("range", "/config/"), run("watch", "/config/"), run("put", "/config/db", "1"))) {
            assertThat(ran.code()).isEqualTo(1);
            assertThat(ran.err()).contains("must not begin with a slash");
        }
    }

    @Test
    void escapeCodesOfANameDoNotReachTheTerminal() {
        for (Ran ran : List.of(run("get", "a\u001B[31mb"), run("get", "a", "--\u001B[31mb"))) {
            assertThat(ran.err()).contains("\\u001B[31mb").doesNotContain("\u001B");
        }
    }

    /** The disk is full, for instance. */
    @Test
    void aResultThatIsLostIsAnExitCode() {
        run("put", "a", "1");
        assertThat(lost("No space left on device", "get", "a"))
                .isEqualTo(
                        new Ran(1, "", "raft-server get: the result could not be written: No space left on device\n"));
        assertThat(lost("No space left on device", "range", "-o", "json").code())
                .isEqualTo(1);
        assertThat(lost("No space left on device", "status").code()).isEqualTo(1);
        assertThat(lost("No space left on device", "put", "--help").code()).isEqualTo(1);
        assertThat(lost("No space left on device", "put", "a", "2").code())
                .as("it was done")
                .isEqualTo(ExitCode.UNKNOWN);
        assertThat(lost("Broken pipe", "watch", "--from", "1"))
                .as("the reader had enough")
                .isEqualTo(new Ran(1, "", ""));
    }

    private Ran lost(String why, String... arguments) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        OutputStream full = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException(why);
            }
        };
        int code = CommandLineInterface.run(
                arguments,
                Map.of("RAFT_ENDPOINTS", endpoint),
                full,
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Ran(code, "", err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void aSnapshotIsTakenAndSaysUpToWhere() {
        assertThat(run("snapshot")).isEqualTo(new Ran(0, "snapshot at index 7, 4096 bytes\n", ""));
        assertThat(run("snapshot", "-o", "json").out()).isEqualTo("{\"index\":7,\"bytes\":4096,\"term\":3}\n");
    }

    @Test
    void membersAreShownAndChanged() {
        assertThat(run("members").out()).contains("MEMBER", "n1", "127.0.0.1:7001");
        assertThat(run("member", "add", "n4", "127.0.0.1:7004", "--learner", "-o", "json")
                        .out())
                .contains(
                        "{\"id\":\"n4\",\"address\":\"127.0.0.1:7004\",\"http\":null,\"learner\":true,\"voter\":false,"
                                + "\"dataId\":\"0a1b\"}");
        assertThat(run("member", "promote", "n4").out()).containsPattern("n4 +yes");
        assertThat(run("member", "replace", "n4").out()).containsPattern("n4 +no");
        assertThat(run("member", "replace", "n4", "--data-id", "xyz").err())
                .contains("dataId: is hexadecimal")
                .hasLineCount(1);
        assertThat(run("member", "remove", "n4").out()).doesNotContain("n4");
        assertThat(run("member", "apply", "n1=127.0.0.1:7001", "n5=127.0.0.1:7005")
                        .out())
                .contains("n5");
        assertThat(run("member", "list").out()).contains("n5");
        assertThat(run("member", "apply", "n1").err()).contains("'n1' is not ID=HOST:PORT");
        assertThat(run("member").code()).isEqualTo(2);
    }

    @Test
    void leadershipIsHandedOver() {
        assertThat(run("transfer", "n1")).isEqualTo(new Ran(0, "leader n1 (term 3)\n", ""));
        Ran refused = run("transfer", "n9");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("to: there is no member 'n9'", "(refused)");
    }

    @Test
    void aConditionThatFailsIsOneLineAndExitOne() {
        run("put", "a", "1");
        assertThat(run("put", "a", "2", "--if-absent"))
                .isEqualTo(new Ran(1, "", "raft-server put: the key's last change is revision 1 (precondition)\n"));
        assertThat(run("put", "a", "2", "--if-match", "1").code()).isZero();
        assertThat(run("delete", "a", "--if-match", "1").code()).isEqualTo(1);
    }

    @Test
    void runningAPutAgainUnderItsKeyIsTheSameChange() {
        String key = new UUID(4 << 12, 7).toString();
        assertThat(run("put", "a", "1", "--idempotency-key", key).out()).isEqualTo("revision 1\n");
        assertThat(run("put", "a", "1", "--idempotency-key", key).out()).isEqualTo("revision 1\n");
        assertThat(run("put", "a", "2", "--idempotency-key", key).err()).contains("(idempotency-key-reused)");
    }

    @Test
    void aLineEndOfWindowsIsKeptAndTold() {
        Ran ran = run("put", "a", "1\r");
        assertThat(ran.code()).isZero();
        assertThat(ran.err())
                .contains("'1\\r' is taken with the carriage return")
                .hasLineCount(1);
        assertThat(run("get", "a").out()).isEqualTo("1\r");
        assertThat(run("get", "b\r").err()).contains("'b\\r' has no value");
    }

    @Test
    void whatIsNotThereIsExitOne() {
        assertThat(run("get", "a"))
                .isEqualTo(new Ran(1, "", "raft-server get: the key 'a' has no value (not-found)\n"));
        assertThat(run("delete", "a")).isEqualTo(new Ran(1, "there was no such key\n", ""));
        run("put", "a", "1");
        assertThat(run("delete", "a")).isEqualTo(new Ran(0, "revision 2\n", ""));
    }

    @Test
    void aRangeIsATablePeopleCanRead() {
        run("put", "fruit/apple", "red");
        run("put", "fruit/banana", "y".repeat(100));
        run("put", "fruit/cherry", "\0");
        run("put", "vegetable", "x");
        assertThat(run("range", "fruit/").out())
                .isEqualTo("KEY           REVISION  VALUE\n"
                        + "fruit/apple          1  red\n"
                        + "fruit/banana         2  " + "y".repeat(57) + "...\n"
                        + "fruit/cherry         3  (1 bytes)\n");
        assertThat(run("range", "fruit/", "--limit", "1", "-o", "json").out())
                .isEqualTo("{\"key\":\"fruit/apple\",\"value\":\"cmVk\",\"revision\":1}\n");
        assertThat(run("range", "fruit/", "--revision", "1").out().lines()).hasSize(2);
        assertThat(run("range", "none").out()).isEqualTo("KEY  REVISION  VALUE\n");
    }

    @Test
    void allSessionsAndLocksAreListedAndTheirNamesCommandNoTerminal() {
        assertThat(run("sessions").out()).isEqualTo("SESSION  CLIENT  TIME  REQUESTS\n");
        HttpClient http = HttpClient.newHttpClient();
        String session =
                send(http, "POST", "/v1/sessions?time=10m&client=a%1B%5B2J").replaceAll("\\D", "");
        send(http, "PUT", "/v1/leaderships/report?request=1&session=" + session);
        for (int n = 1_000; n <= 2_000; n++) { // one more than a page
            send(http, "PUT", "/v1/locks/l%20" + n + "?request=" + n + "&session=" + session);
        }

        assertThat(run("sessions").out()).contains(session + "  a\\u001B[2J  600s      1002");
        assertThat(run("sessions", "b", "-o", "json").out()).isEmpty();
        assertThat(run("locks").out()).hasLineCount(1_002).contains("l 1000  a\\u001B[2J", "l 2000");
        assertThat(run("locks", "--leaderships", "--consistency", "stale", "-o", "json")
                        .out())
                .startsWith("{\"name\":\"report\"")
                .hasLineCount(1);
    }

    private String send(HttpClient http, String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    @Test
    void aKeyCommandsNoTerminal() {
        run("put", "k/\u001B[2J\n", "x");
        assertThat(run("range", "k/").out()).contains("k/\\u001B[2J\\n").hasLineCount(2);
        assertThat(run("watch", "k/", "--from", "1", "--count", "1").out()).contains("k/\\u001B[2J\\n");
    }

    @Test
    void aRangeTakesAsManyPagesAsItNeeds() {
        List<String> expected = new ArrayList<>();
        for (int n = 1_000; n < 1_600; n++) {
            expected.add("k/" + n);
        }
        HttpClient http = HttpClient.newHttpClient();
        Flux.fromIterable(expected)
                .flatMap(
                        key -> Mono.fromFuture(() -> http.sendAsync(
                                HttpRequest.newBuilder(URI.create(endpoint + "/v1/kv/" + key))
                                        .PUT(HttpRequest.BodyPublishers.ofString("x"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())),
                        32)
                .doOnNext(put -> assertThat(put.statusCode()).isEqualTo(200))
                .blockLast(SOON);
        assertThat(run("range", "k/").out().lines().skip(1).map(line -> line.substring(0, 6)))
                .isEqualTo(expected);
    }

    @Test
    void aWatchShowsChangesInTheirOrder() {
        run("put", "a", "1");
        run("put", "b", "1");
        run("put", "a", "2");
        run("delete", "a");
        assertThat(run("watch", "a", "--from", "1", "--count", "3").out())
                .isEqualTo("       1  put     a  1\n       3  put     a  2\n       4  delete  a\n");
        assertThat(run("watch", "--from", "2", "--count", "1", "-o", "json").out())
                .isEqualTo("{\"event\":\"put\",\"key\":\"b\",\"value\":\"MQ==\",\"revision\":2}\n");
        assertThat(run("watch", "--from", "99").err()).contains("from: the latest revision is 4");
    }

    @Test
    void statusShowsTheMembersAndChecksThem() {
        Ran status = run("status");
        assertThat(status.code()).isZero();
        assertThat(status.out()).isEqualTo("""
                        cluster test, leader n1, term 3, revision 0, seen by n1
                        MEMBER  ROLE     ALIVE  MATCH  STATE      PEERS AT        CLIENTS AT             VERSION
                        n1      leader   yes        9  replicate  127.0.0.1:7001  http://127.0.0.1:8001  1.2.3 (%s)
                        n2      learner  NO         4  probe      127.0.0.1:7002  -                      -
                        """.formatted(RaftVersion.commit()));
        Ran check = run("status", "--check");
        assertThat(check.code()).isEqualTo(1);
        assertThat(check.err()).isEqualTo("raft-server status: n2 is not heard from\n");
        assertThat(run("status", "-o", "json").out())
                .startsWith("{\"id\":\"n1\"")
                .hasLineCount(1);
    }

    @Test
    void leadershipShowsWhoLeads() {
        assertThat(run("leadership").out()).isEqualTo("leader n1 (term 3)\n");
        assertThat(run("leadership", "-o", "json").out()).startsWith("{\"group\":\"default\"");
    }

    @Test
    void settingsAreShownAndSet() {
        assertThat(run("settings").out()).isEqualTo("""
                        SETTING            VALUE
                        version            1
                        quota              268435456
                        history            50000
                        idempotencyWindow  10m
                        leaseReads         false
                        """);
        assertThat(run("settings", "quota=64MiB", "history=2000", "-o", "json").out())
                .contains("\"quota\":67108864,\"history\":2000,");
        assertThat(run("settings", "qouta=1").err()).contains("qouta: there is no setting 'qouta'");
        assertThat(run("settings", "quota").code()).isEqualTo(2);
        assertThat(run("settings", "Quota=512Mi", "idempotency-window=1m30s", "leasereads=yes", "-o", "json")
                        .out())
                .contains("\"quota\":536870912,", "\"leaseReads\":true")
                .containsPattern("\"idempotencyWindow\":\"(90s|1m30s)\"");
        assertThat(run("settings", "quota=1.5GB").err()).contains("quota: '1.5GB' may be", "write 1.5GiB");
    }

    @Test
    void anEndpointThatIsDownIsPassedOver() throws IOException {
        String down = "http://127.0.0.1:" + FreePorts.one();
        assertThat(Ran.at(down + "," + endpoint, "put", "a", "1").code()).isZero();
        Ran refused = new Ran(5, "", "raft-server get: " + down + " cannot be reached\n");
        Ran none = Ran.at(down, "get", "a", "--timeout", "300ms");
        for (int again = 0; !none.equals(refused) && again < 10; again++) { // who stands still does not even get so far
            none = Ran.at(down, "get", "a", "--timeout", "300ms");
        }
        assertThat(none).isEqualTo(refused);
        assertThat(Ran.at(down, "status", "--check").code()).isEqualTo(1);
    }

    /** A script that believed "not applied" would do it twice. */
    @Test
    void whatMayHaveBeenDoneStaysUnknownWhoeverCannotBeReachedAfterwards() throws Exception {
        AtomicBoolean asked = new AtomicBoolean();
        Ran ran = putToOneThatDies(asked);
        for (int again = 0; !asked.get() && again < 10; again++) { // who stands still does not even get so far
            ran = putToOneThatDies(asked);
        }

        assertThat(ran.code()).isEqualTo(ExitCode.UNKNOWN);
        assertThat(ran.err()).contains("the change may have been made").hasLineCount(1);
    }

    private static Ran putToOneThatDies(AtomicBoolean asked) throws Exception {
        try (ServerSocket once = new ServerSocket(0)) {
            once.setSoTimeout(2_000); // as long as is asked
            Thread dies = new Thread(() -> {
                try (once;
                        Socket asking = once.accept()) {
                    asked.set(asking.getInputStream().read() >= 0);
                } catch (IOException nobodyAsks) {
                    asked.set(false);
                }
            });
            dies.start();
            Ran ran = Ran.at("http://127.0.0.1:" + once.getLocalPort(), "put", "a", "1", "--timeout", "2s");
            dies.join();
            return ran;
        }
    }

    @Test
    void endpointsComeFromTheEnvironmentToo() {
        assertThat(Ran.run(Map.of("RAFT_ENDPOINTS", endpoint), "put", "a", "1").code())
                .isZero();
        Ran wrong = Ran.run(Map.of("RAFT_ENDPOINTS", "ftp://x"), "get", "a");
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.err()).contains("'ftp://x' is not http://HOST:PORT").hasLineCount(1);
        assertThat(Ran.at("http://raft_1:8001", "get", "a").err())
                .contains("'http://raft_1:8001' has a '_'", "give the address");
    }

    /** They are run in its container, with {@code kubectl exec} for instance. */
    @Test
    void whatTheEnvironmentSaysOfAServerIsNotSaidOfACommand() throws IOException {
        run("put", "a", "1");
        String file = directory.resolve("store.backup").toString();
        run("backup", "--to", file);
        Map<String, String> servers = Map.of(
                "RAFT_LEARNER",
                "true",
                "RAFT_DATA_DIR",
                directory.toString(),
                "RAFT_ID",
                "n1",
                "RAFT_ENDPOINTS",
                endpoint);
        assertThat(Ran.run(servers, "member", "add", "n1", "127.0.0.1:7009").out())
                .containsPattern("n1 +yes");
        assertThat(Ran.run(servers, "restore", "--from", file, "--check").code())
                .isZero();
        assertThat(Ran.run(servers, "demo", "--nodes", "0").err())
                .as("nor is it named where something else is wrong")
                .doesNotContain("RAFT_");
        assertThat(Ran.run(servers, "wal", "inspect").err())
                .as("whose log it is about")
                .doesNotContain("--data-dir");
    }

    private Ran run(String... arguments) {
        return Ran.at(endpoint, arguments);
    }
}
