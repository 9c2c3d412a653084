package io.reactorraft.server.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.cli.CommandLineInterface;
import io.reactorraft.server.cli.Ran;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** What {@code watch} asks for. */
class WatchCommandTest {
    private static final String EVENT =
            "id: 8\nevent: put\ndata: {\"key\":\"a\",\"value\":\"MQ==\",\"revision\":8}\n\n";

    private final List<String> asked = new CopyOnWriteArrayList<>();

    /** A server that is stopping ends its streams at once: what is changed before the next one begins is told, too. */
    @Test
    void nothingIsMissedWhereTheFirstStreamEndsBeforeItTellsAnything() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/kv", exchange -> tell(exchange, "{\"revision\":7}"));
        server.createContext("/v1/watch", exchange -> {
            asked.add(exchange.getRequestURI().getQuery());
            tell(exchange, asked.size() == 1 ? "retry: 1000\n\n" : EVENT);
        });
        server.start();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream told = new PrintStream(out, true, StandardCharsets.UTF_8);
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        String[] command = {"watch", "a", "--count", "1", "--timeout", "60s", "--endpoints", endpoint};
        try {
            assertThat(CommandLineInterface.run(command, Map.of(), told, told)).isZero();
        } finally {
            server.stop(0);
        }
        assertThat(asked).containsExactly("prefix=a&from=8", "prefix=a&from=8");
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("       8  put     a  1\n");
    }

    @Test
    void aMemberThatIsCutOffIsLeftWithAWarning() throws IOException {
        HttpServer cutOff = member("event: no-leader\ndata: {\"detail\":\"not current\"}\n\n");
        HttpServer current = member(EVENT);
        try {
            String endpoints = "127.0.0.1:" + cutOff.getAddress().getPort() + ",127.0.0.1:"
                    + current.getAddress().getPort();

            assertThat(Ran.at(endpoints, "watch", "--from", "8", "--count", "1", "--timeout", "60s"))
                    .isEqualTo(new Ran(
                            0,
                            "       8  put     a  1\n",
                            "raft-server watch: not current; trying the next endpoint\n"));
        } finally {
            cutOff.stop(0);
            current.stop(0);
        }
    }

    private static HttpServer member(String stream) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> tell(exchange, stream));
        server.start();
        return server;
    }

    private static void tell(HttpExchange exchange, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
