package io.reactorraft.server.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.ClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wait and the release of {@code lock}, with two members whose answers the test writes. */
class HttpLockRequestTest {
    private static final Reply GRANTED = new Reply(200, "{\"fence\":7}");
    private static final Reply NO_LEADER = problem(503, "no-leader", "no");
    private static final Reply CUT_OFF = problem(504, "outcome-unknown", "unknown");

    private final Queue<Reply> takes = new ConcurrentLinkedQueue<>();
    private final Queue<Reply> opens = new ConcurrentLinkedQueue<>();
    private final Queue<Reply> ends = new ConcurrentLinkedQueue<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final AtomicInteger sessions = new AtomicInteger();
    private final HttpServer first = member("first");
    private final HttpServer second = member("second");
    private final ClientOptions options = new ClientOptions();

    private record Reply(int status, String body) {}

    HttpLockRequestTest() throws IOException {
        options.endpoints = url(first) + "," + url(second);
        options.timeout = Duration.ofMinutes(1);
    }

    @AfterEach
    void stop() {
        first.stop(0);
        second.stop(0);
    }

    @Test
    void aWaiterWhoseSessionEndedInAnOutageOpensAnother() {
        takes.addAll(List.of(NO_LEADER, CUT_OFF, problem(410, "session-ended", "no"), GRANTED));
        assertThat(fence(null)).isEqualTo(7);
        assertThat(asked).anyMatch(line -> line.contains("session=2&request=1"));
        assertThat(asked).last().asString().endsWith("DELETE /v1/sessions/2");
    }

    @Test
    void aMemberThatIsCutOffIsLeftAndTheReleaseGoesToTheMemberThatAnswered() {
        takes.addAll(List.of(CUT_OFF, GRANTED));
        assertThat(fence(null)).isEqualTo(7);
        List<String> tries =
                asked.stream().filter(line -> line.contains("/v1/locks/")).toList();
        assertThat(tries)
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.endsWith("request=1&wait=3600000ms"));
        String answered = tries.get(1).startsWith("first") ? "first" : "second"; // a slow start passes over the first
        assertThat(asked).last().isEqualTo(answered + " DELETE /v1/sessions/1");
        assertThat(notices).isEmpty();
    }

    @Test
    void aWaitOfZeroAsksOnce() {
        takes.add(problem(409, "locked", "no"));
        assertNotRun(Duration.ZERO, ExitCode.NOT_APPLIED, "somebody else has the lock 'job'");
        assertThat(asked)
                .filteredOn(line -> line.contains("/v1/locks/"))
                .singleElement()
                .asString()
                .endsWith("?session=1&request=1");
    }

    @Test
    void aUsedNumberIsNoSignThatSomebodyHasTheLock() {
        takes.addAll(List.of(problem(409, "request-over", "no"), GRANTED));
        assertThat(fence(Duration.ZERO)).isEqualTo(7);
        assertThat(asked).anyMatch(line -> line.endsWith("?session=1&request=2"));
    }

    @Test
    void aWaitWithALimitEndsInAnOutage() {
        options.timeout = Duration.ofMillis(300);
        repeat(takes, CUT_OFF);
        assertNotRun(Duration.ofMillis(1), ExitCode.NOT_APPLIED, "");
    }

    @Test
    void aClusterThatNeverAnsweredIsNoEndlessWait() {
        options.timeout = Duration.ofMillis(300);
        repeat(opens, NO_LEADER);
        assertNotRun(null, ExitCode.NOT_APPLIED, "");
    }

    @Test
    void aRefusalHasACodeOfItsOwn() {
        opens.add(problem(403, "forbidden", "no"));
        assertNotRun(null, ExitCode.LOCK_REFUSED, "(forbidden)");
    }

    @Test
    void aPageOfAProxyGrantsNothing() {
        takes.add(new Reply(200, "<html>Log in</html>"));
        assertNotRun(null, ExitCode.LOCK_REFUSED, "answered without a fence");
    }

    @Test
    void theReleaseIsRepeatedWithoutReadingTheTokenAgain(@TempDir Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "\uFEFF\"secret\"\r\n");
        options.tokenFile = token;
        takes.add(GRANTED);
        ends.addAll(List.of(NO_LEADER, CUT_OFF));
        try (HttpLockRequest claim = new HttpLockRequest(options, "job", notices::add)) {
            Files.delete(token);
            assertThat(claim.await(null).session().endedByOthers()).isNull();
        }
        assertThat(asked).filteredOn(line -> line.contains("DELETE")).hasSize(3);
        assertThat(asked).allMatch(line -> line.endsWith(" Bearer secret"));
        assertThat(notices).isEmpty();
    }

    @Test
    void aReleaseThatFailsIsTold() {
        takes.add(GRANTED);
        ends.add(problem(401, "unauthenticated", "no"));
        assertThat(fence(null)).isEqualTo(7);
        assertThat(notices).singleElement().asString().contains("the release of the lock 'job'", "unauthenticated");
    }

    private long fence(@Nullable Duration wait) {
        try (HttpLockRequest claim = new HttpLockRequest(options, "job", notices::add)) {
            return claim.await(wait).fence();
        }
    }

    private void assertNotRun(@Nullable Duration wait, int code, String why) {
        assertThatExceptionOfType(RequestFailedException.class)
                .isThrownBy(() -> fence(wait))
                .withMessageContaining(why)
                .withMessageEndingWith("; the command was not run")
                .matches(failed -> failed.exitCode() == code);
    }

    private static void repeat(Queue<Reply> replies, Reply reply) {
        for (int i = 0; i < 1_000; i++) {
            replies.add(reply);
        }
    }

    private static Reply problem(int status, String name, String applied) {
        return new Reply(
                status, "{\"type\":\"urn:reactor-raft:problem:" + name + "\",\"applied\":\"" + applied + "\"}");
    }

    private HttpServer member(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            Reply reply = reply(name, exchange);
            byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status(), body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server;
    }

    private Reply reply(String member, HttpExchange exchange) {
        String method = exchange.getRequestMethod();
        boolean takesLock = exchange.getRequestURI().getPath().startsWith("/v1/locks/");
        if (method.equals("GET") || (method.equals("PUT") && !takesLock)) { // a sign of life, or a heartbeat
            return new Reply(200, "{}");
        }
        String token = exchange.getRequestHeaders().getFirst("Authorization");
        asked.add(member + " " + method + " " + exchange.getRequestURI() + (token == null ? "" : " " + token));
        Reply written = (takesLock ? takes : method.equals("POST") ? opens : ends).poll();
        if (written != null) {
            return written;
        }
        return new Reply(200, method.equals("POST") ? "{\"session\":" + sessions.incrementAndGet() + "}" : "{}");
    }

    private static String url(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }
}
