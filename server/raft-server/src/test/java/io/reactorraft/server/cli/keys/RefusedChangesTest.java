package io.reactorraft.server.cli.keys;

import static io.reactorraft.server.cli.keys.ManyKeysTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.Ran;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands make of refusals, with a member whose answers the test writes. */
class RefusedChangesTest {

    private static final Reply DONE = new Reply(200, "{\"revision\":1000}");

    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final List<String> idempotencyKeys = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer member = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String url = "http://127.0.0.1:" + member.getAddress().getPort();

    private record Reply(int status, String body) {}

    RefusedChangesTest() throws IOException {
        member.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                requests.add(body.isEmpty() ? exchange.getRequestURI().toString() : body);
                idempotencyKeys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
                Reply reply = replies.remove();
                exchange.sendResponseHeaders(reply.status(), 0);
                exchange.getResponseBody().write(reply.body().getBytes(StandardCharsets.UTF_8));
            }
        });
        member.start();
    }

    @AfterEach
    void stop() {
        member.stop(0);
    }

    private static Reply problem(int status, String type, String field, String detail) {
        return new Reply(
                status,
                Json.object()
                        .put("type", "urn:reactor-raft:problem:" + type)
                        .put("field", field)
                        .put("detail", detail)
                        .put("applied", status == 504 ? "unknown" : "no")
                        .toString());
    }

    private static Reply page(String key, boolean more) {
        return new Reply(200, "{\"entries\":[{\"key\":\"" + key + "\",\"value\":\"\"}],\"more\":" + more + "}");
    }

    @Test
    void aDeleteInStepsBeginsAndEndsWithThePrefixItself() {
        replies.addAll(
                List.of(problem(413, "too-large", "then", ""), page("a/1", true), page("a/2", false), DONE, DONE));
        Ran.at(url, "delete", "--prefix=a/");
        assertThat(requests)
                .hasSize(5)
                .last()
                .isEqualTo(requests.get(0))
                .asString()
                .contains("deletePrefix");
    }

    @Test
    void aDeleteInStepsEndsAlthoughWritersRefillThePrefix() {
        Reply tooLarge = problem(413, "too-large", "then", "");
        replies.addAll(List.of(tooLarge, page("a/1", true), page("a/2", false), DONE, tooLarge, DONE));
        Ran.at(url, "delete", "--prefix=a/");
        assertThat(requests).hasSize(6).last().asString().contains("[{\"delete\":\"a/2\"}]");
    }

    @Test
    void aDryRunNeedsNoRightAboveTheFoldersOfItsKeys(@TempDir Path directory) throws IOException {
        String keys = Stream.of("a/a/", "a/b/", "b/")
                .map(folder -> ManyKeysTest.lines(folder, ImportPreview.MAX_SINGLE_READS + 1, 1))
                .collect(Collectors.joining());
        Path file = Files.writeString(directory.resolve("keys"), keys);
        replies.addAll(List.of(
                problem(403, "forbidden", "", ""), page("a/a/1", false), page("a/b/1", false), page("b/other", false)));

        assertThat(Ran.at(url, "import", file.toString(), "--dry-run").out()).contains("51 keys, and overwrite 2;");
        assertThat(requests)
                .map(each -> each.replaceAll(".*prefix=|&.*", ""))
                .containsExactly("a/", "a/a/", "a/b/", "b/");
    }

    @Test
    void aStepIsRepeatedUnderItsOwnKeyAndAFailureSaysWhatWasDone(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), ManyKeysTest.lines("a", 1001, 1));
        Reply full = problem(507, "quota", "", "the store is full");
        replies.addAll(List.of(problem(504, "outcome-unknown", "", "late"), DONE, full, full));

        assertFails(Ran.at(url, "import", file.toString()), 6, "(quota); earlier steps have imported 1000 keys");
        assertThat(idempotencyKeys.get(1)).isEqualTo(idempotencyKeys.get(0)).isNotEqualTo(idempotencyKeys.get(2));
        assertFails(Ran.at(url, "import", file.toString()), 1, "(quota)\n");
    }
}
