package io.reactorraft.server.http;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What goes over the wire, seen by clients and proxies that read it byte by byte. */
@Tag("slow")
class WireTest {

    private static final int MIB = 1 << 20;

    private final HttpFixture http = new HttpFixture().running();

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/livez", "/v1/kv/a", "/v1/leadership", "/v1/kv/none", "/v1/backup", "/nowhere"})
    void everyAnswerHasADate(String path) {
        http.put("/v1/kv/a", "1");
        Response head = http.send("HEAD", path, "");
        ZonedDateTime date = ZonedDateTime.parse(head.header("date"), DateTimeFormatter.RFC_1123_DATE_TIME);
        assertThat(Duration.between(date, ZonedDateTime.now(date.getZone())).abs())
                .isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void aRequestLineThatIsTooLongIsAProblem() throws IOException {
        isProblem(
                send("GET /v1/kv/" + "k".repeat(9_000) + " HTTP/1.1\r\nHost: localhost\r\n\r\n"),
                414,
                "uri-too-long",
                "more than 8192 bytes");
    }

    /** Much more than fits into the system's buffers, so that the client still sends when it is refused. */
    @Test
    void headersThatAreTooLargeAreAProblemThatTheClientGetsToRead() throws IOException {
        isProblem(
                send("GET /livez HTTP/1.1\r\nHost: localhost\r\nX: " + "x".repeat(MIB) + "\r\n\r\n"),
                431,
                "headers-too-large",
                "more than 16384 bytes");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /livez HTTP/1.1;Host: localhost;Content-Length: five | Content-Length",
                "GET /livez HTTP/1.1;Host: localhost;A B: 1 | header name",
                "PUT /v1/kv/a HTTP/1.1;Host: localhost;Transfer-Encoding: chunked;;zz; | this is not HTTP/1.1",
                "PRI * HTTP/2.0 | HTTP/2.0",
            })
    void whatIsNotHttpIsAProblemThatSaysWhy(String request, String said) throws IOException {
        isProblem(send(request.replace(";", "\r\n") + "\r\n\r\n"), 400, "invalid", said);
    }

    @Test
    void oldClientsGetStreamsWithoutChunksUntilTheConnectionEnds() throws IOException {
        http.put("/v1/kv/a", "1");
        for (String keep : new String[] {"", "Connection: keep-alive\r\n"}) {
            String backup = send("GET /v1/backup HTTP/1.0\r\n" + keep + "\r\n");
            assertThat(backup).contains(" 200 OK\r\n").doesNotContainIgnoringCase("transfer-encoding");
            assertThat(backup.substring(backup.indexOf("\r\n\r\n") + 4)).startsWith("RRBACKUP");
        }
        try (Socket socket = connect()) {
            write(socket, "GET /v1/watch?from=1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
            String read = readUntil(socket, "event: put");
            assertThat(read).doesNotContainIgnoringCase("transfer-encoding");
            assertThat(read.substring(read.indexOf("\r\n\r\n") + 4)).startsWith("retry: 1000\n\n");
        }
    }

    /** They close theirs after 60 s, or up to 10 minutes; whoever closes second loses no request. */
    @Test
    void idleConnectionsOutliveThoseOfLoadBalancers() {
        assertThat(HttpSettings.Limits.DEFAULTS.idleTimeout()).isGreaterThan(Duration.ofMinutes(10));
    }

    @Test
    void requestsBehindAStreamAreLeftWithTheirClient() throws IOException {
        String body = "x".repeat(MIB);
        byte[] more = ("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + MIB + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
        try (SocketChannel client = SocketChannel.open(address())) {
            client.write(ByteBuffer.wrap(
                    "GET /v1/watch HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
            client.configureBlocking(false);
            long sent = 0;
            long lastTaken = System.nanoTime();
            while (sent < 64 * MIB
                    && System.nanoTime() - lastTaken < Duration.ofSeconds(2).toNanos()) {
                int taken = client.write(
                        ByteBuffer.wrap(more, (int) (sent % more.length), more.length - (int) (sent % more.length)));
                sent += taken;
                lastTaken = taken > 0 ? System.nanoTime() : lastTaken;
            }
            assertThat(sent).as("what the system holds, and little more").isLessThan(32 * MIB);
        }
    }

    @Test
    void requestsBehindOthersAreAnsweredInTheirOrder() throws IOException {
        String value = "x".repeat(MIB);
        StringBuilder requests = new StringBuilder();
        for (int i = 0; i < 20; i++) {
            requests.append("PUT /v1/kv/k" + i + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + MIB + "\r\n\r\n")
                    .append(value);
        }
        requests.append("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n");
        try (Socket socket = connect()) {
            write(socket, requests.toString());
            for (int i = 1; i <= 20; i++) {
                assertThat(readUntil(socket, "}")).endsWith("{\"revision\":" + i + ",\"term\":3,\"index\":" + i + "}");
            }
            readUntil(socket, "[+]loop ok\n");
        }
    }

    private static void isProblem(String answer, int status, String type, String said) throws IOException {
        assertThat(answer)
                .startsWith("HTTP/1.1 " + status + " ")
                .contains("content-type: application/problem+json", "date: ");
        String body = answer.substring(answer.indexOf("\r\n\r\n") + 4);
        var problem = Json.parse(body.getBytes(StandardCharsets.UTF_8));
        assertThat(problem.path("type").asString()).isEqualTo("urn:reactor-raft:problem:" + type);
        assertThat(problem.path("status").asInt()).isEqualTo(status);
        assertThat(problem.path("detail").asString()).contains(said);
    }

    private InetSocketAddress address() {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), http.api.address().port());
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.connect(address());
        socket.setSoTimeout((int) SOON.toMillis());
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** All that comes back until the server closes. */
    private String send(String request) throws IOException {
        try (Socket socket = connect()) {
            write(socket, request);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private static String readUntil(Socket socket, String end) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder read = new StringBuilder();
        while (read.indexOf(end) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new AssertionError("the connection was closed after '" + read + "'");
            }
            read.append((char) next);
        }
        return read.toString();
    }
}
