package io.reactorraft.server.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.cli.console.OutputLostException;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams that end, and one that is silent for ever. */
@Timeout(60)
class ResumedStreamTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> resumedBehind = new CopyOnWriteArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<Long> askedNanos = new CopyOnWriteArrayList<>();

    ResumedStreamTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.start();
    }

    @AfterEach
    void end() {
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    void aStreamOfWhichNothingComesIsResumed() throws IOException {
        server.createContext("/", this::openOne); // and leaves it open
        assertThat(read(
                        new ResumedStream(
                                endpoints(), () -> false, warnings::add, Duration.ofMillis(500), Duration.ZERO),
                        2))
                .containsExactly("event 1", "event 2");
        assertThat(resumedBehind).containsExactly("null", "1");
    }

    @Test
    void aServerThatEndsItsStreamsIsNotAskedWithoutAPause() throws IOException {
        server.createContext("/", exchange -> {
            openOne(exchange);
            exchange.close();
        });
        Duration pause = Duration.ofMillis(300);
        assertThat(read(new ResumedStream(endpoints(), () -> false, warnings::add, LONG, pause), 3))
                .hasSize(3);
        assertThat(askedNanos.get(2) - askedNanos.get(0))
                .isGreaterThanOrEqualTo(pause.multipliedBy(2).toNanos());
    }

    @Test
    void aStreamThatNobodyReadsEndsThoughNothingComes() {
        server.createContext("/", this::openOne); // and leaves it open
        AtomicBoolean gone = new AtomicBoolean();
        ResumedStream stream = new ResumedStream(endpoints(), gone::get, warnings::add);
        assertThatExceptionOfType(OutputLostException.class)
                .isThrownBy(() -> stream.read("/v1/watch", event -> {
                    gone.set(true); // as head does, once it has its line
                    return true;
                }));
        assertThat(askedNanos).hasSize(1);
    }

    @Test
    @Tag("slow")
    void anOpenStreamOutlastsAnOutageThatIsLongerThanTheTimeout() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                if (!askedNanos.isEmpty() && warnings.isEmpty()) {
                    exchange.sendResponseHeaders(503, -1);
                } else {
                    openOne(exchange);
                }
            }
        });
        Endpoints impatient = EndpointsTest.endpoints(
                "http://127.0.0.1:" + server.getAddress().getPort(), "3s");
        server.createContext("/warm", exchange -> exchange.sendResponseHeaders(204, -1));
        impatient.send(Endpoints.Request.get("/warm"), LONG); // loads the classes outside the short timeout

        assertThat(read(new ResumedStream(impatient, () -> false, warnings::add, LONG, Duration.ZERO), 2))
                .hasSize(2);
        assertThat(resumedBehind).startsWith("null", "1");
        assertThat(warnings).first().asString().endsWith("; still trying");
        assertThat(warnings).last().asString().startsWith("connected again");
    }

    @Test
    void aRefusalEndsAnOpenStream() {
        server.createContext("/", exchange -> {
            try (exchange) {
                if (askedNanos.isEmpty()) {
                    openOne(exchange);
                } else {
                    exchange.sendResponseHeaders(410, -1);
                }
            }
        });
        assertThatExceptionOfType(RequestFailedException.class)
                .isThrownBy(
                        () -> read(new ResumedStream(endpoints(), () -> false, warnings::add, LONG, Duration.ZERO), 2))
                .withMessageContaining("410");
    }

    private void openOne(HttpExchange exchange) throws IOException {
        askedNanos.add(System.nanoTime());
        resumedBehind.add(String.valueOf(exchange.getRequestHeaders().getFirst("Last-Event-ID")));
        exchange.sendResponseHeaders(200, 0);
        int id = askedNanos.size();
        exchange.getResponseBody()
                .write(("retry: 1000\n\nid: " + id + "\ndata: event " + id + "\n\n").getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
    }

    private static List<String> read(ResumedStream stream, int count) throws IOException {
        List<String> read = new ArrayList<>();
        stream.read("/v1/watch", event -> {
            read.add(event.data());
            return read.size() < count;
        });
        return read;
    }

    private Endpoints endpoints() {
        return EndpointsTest.endpoints("http://127.0.0.1:" + server.getAddress().getPort(), "30s");
    }
}
