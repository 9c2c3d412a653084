package io.reactorraft.server.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.text.Durations;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whom a command asks where members hang, stall or refuse for a while. */
@Tag("campaign")
class EndpointsTest {
    private static final Endpoints.Request ONCE = new Endpoints.Request("POST", "/v1/members", Map.of(), null, false);
    private static final String DISK_FULL =
            "{\"type\":\"urn:reactor-raft:problem:disk-full\",\"applied\":\"no\",\"detail\":\"no room\"}";

    private final HttpServer server;
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final CountDownLatch over = new CountDownLatch(1);

    EndpointsTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/livez", exchange -> tell(exchange, 200, ""));
        server.start();
    }

    @AfterEach
    void end() {
        over.countDown();
        server.stop(0);
    }

    /** Its system takes connections for a process that stands still. */
    @Test
    void aMemberThatHangsIsPassedOverEvenByWhatIsAskedOnce() throws IOException {
        server.createContext("/v1", exchange -> tell(exchange, 200, "done"));
        try (ServerSocket hangs = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Endpoints endpoints = endpoints("http://127.0.0.1:" + hangs.getLocalPort() + "," + url(), "60s");
            assertThat(endpoints.send(ONCE).body()).asString().isEqualTo("done");
            assertThat(endpoints.send(ONCE).body()).asString().isEqualTo("done");
        }
        assertThat(asked).containsExactly("/livez", "/v1/members", "/livez", "/v1/members");
    }

    /** Its machine is busy, or far away. */
    @Test
    void aMemberThatIsSlowToSayThatItLivesIsGivenMoreTimeInEachRound() {
        server.removeContext("/livez");
        server.createContext("/livez", exchange -> {
            await(Duration.ofMillis(300));
            tell(exchange, 200, "");
        });
        server.createContext("/v1", exchange -> tell(exchange, 200, "done"));
        Endpoints endpoints = endpoints(url() + "," + url(), "0.2s");
        assertThat(endpoints.send(ONCE, Duration.ofSeconds(60)).body())
                .asString()
                .isEqualTo("done");
    }

    @Test
    void whyNobodyIsAskedIsSaid() {
        server.removeContext("/livez");
        server.createContext("/livez", exchange -> tell(exchange, 503, ""));
        assertThatExceptionOfType(RequestFailedException.class)
                .isThrownBy(() -> endpoints(url() + "," + url(), "1s").send(ONCE))
                .withMessageStartingWith(url() + " does not say that it lives: ");
    }

    @Test
    void aRefusalSaysMoreThanAMemberThatCannotBeReached() throws IOException {
        server.createContext("/v1", exchange -> tell(exchange, 401, ""));
        Endpoints endpoints = endpoints(url(), "60s");
        assertThat(endpoints.ask(URI.create(url()), "/v1/status")).isNull();
        String refusal = endpoints.silence();
        int free = FreePorts.one();
        assertThat(endpoints.ask(URI.create("http://127.0.0.1:" + free), "/v1/status"))
                .isNull();
        assertThat(endpoints.isRefused()).isTrue();
        assertThat(endpoints.silence()).isEqualTo(refusal);
    }

    /** It lives, and waits for a leader that it cannot reach. */
    @Test
    void aMemberThatIsCutOffLeavesTimeForTheOthers() throws IOException {
        server.createContext("/v1", exchange -> await(Duration.ofMinutes(1)));
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> tell(exchange, 200, "done"));
        other.start();
        try {
            String both = url() + ",http://127.0.0.1:" + other.getAddress().getPort();
            assertThat(endpoints(both, "8s")
                            .send(Endpoints.Request.get("/v1/kv/a"))
                            .body())
                    .asString()
                    .isEqualTo("done");
        } finally {
            other.stop(0);
        }
    }

    @Test
    void anAnswerThatStallsHalfwayIsNoAnswer() {
        server.createContext("/v1", exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().write('1');
            exchange.getResponseBody().flush();
            await(Duration.ofMinutes(1));
        });
        assertThatExceptionOfType(RequestFailedException.class)
                .isThrownBy(() -> endpoints(url(), "1s").send(Endpoints.Request.get("/v1/kv")))
                .satisfies(failed -> assertThat(failed.exitCode()).isEqualTo(ExitCode.NOT_APPLIED));
    }

    @Test
    void whatAFullDiskRefusesIsAskedForAgain() {
        server.createContext("/v1", exchange -> tell(exchange, asked.isEmpty() ? 507 : 200, DISK_FULL));
        assertThat(endpoints(url(), "60s").send(ONCE).statusCode()).isEqualTo(200);
        assertThat(asked).hasSize(2);
    }

    /** The last try is cut off by the end of the command's time; until then all was certain. */
    @Test
    void aChangeThatWasRefusedEachTimeIsKnownNotToBeMade() {
        String nobodyLeads = "{\"type\":\"urn:reactor-raft:problem:no-leader\",\"applied\":\"no\",\"detail\":\"none\"}";
        server.createContext("/v1", exchange -> {
            await(Duration.ofMillis(700)); // as long as an election may take
            tell(exchange, 503, nobodyLeads);
        });
        for (String urls : List.of(url(), url() + "," + url())) {
            assertThatExceptionOfType(RequestFailedException.class)
                    .isThrownBy(() -> endpoints(urls, "2s").send(ONCE))
                    .satisfies(failed -> assertThat(failed.exitCode()).isEqualTo(ExitCode.NOT_APPLIED))
                    .withMessageContaining("none");
        }
    }

    /** A proxy's page does not say so. */
    @Test
    void aReadThatFailedHasChangedNothing() {
        server.createContext("/v1", exchange -> tell(exchange, 502, "<html>Bad Gateway</html>"));
        assertThatExceptionOfType(RequestFailedException.class)
                .isThrownBy(() -> endpoints(url(), "300ms").send(Endpoints.Request.get("/v1/kv/a")))
                .satisfies(failed -> assertThat(failed.exitCode()).isEqualTo(ExitCode.NOT_APPLIED));
        assertThatExceptionOfType(RequestFailedException.class)
                .isThrownBy(() -> endpoints(url(), "300ms").send(ONCE))
                .satisfies(failed -> assertThat(failed.exitCode()).isEqualTo(ExitCode.UNKNOWN));
    }

    private void await(Duration atMost) {
        try {
            over.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void tell(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            asked.add(exchange.getRequestURI().getPath());
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    static Endpoints endpoints(String urls, String timeout) {
        ClientOptions options = new ClientOptions();
        options.endpoints = urls;
        options.timeout = Durations.parse(timeout);
        return new Endpoints(options);
    }

    @Test
    void aTryWithoutTimeSaysNothingAndTheOneBeforeIsBelieved() {
        RequestFailedException closed = new RequestFailedException(ExitCode.NOT_APPLIED, "closed");
        RequestFailedException late = new RequestFailedException(ExitCode.NOT_APPLIED, "timed out");
        RequestFailedException inDoubt = new RequestFailedException(ExitCode.UNKNOWN, "timed out");
        assertThat(Endpoints.clearer(closed, late, true)).isSameAs(closed);
        assertThat(Endpoints.clearer(closed, late, false)).isSameAs(late);
        assertThat(Endpoints.clearer(closed, inDoubt, true)).isSameAs(inDoubt);
        assertThat(Endpoints.clearer(null, late, true)).isSameAs(late);
    }
}
