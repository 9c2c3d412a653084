package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** What each role may ask for, and what those hear who may not. */
class AccessTest {

    @TempDir
    private Path directory;

    private HttpFixture http;

    @BeforeEach
    void open() throws IOException {
        Path tokens =
                Files.writeString(directory.resolve("tokens"), "reads read\nwrites write\nadministers admin Ada\n");
        http = new HttpFixture(new SecurityFiles(null, null, tokens, Set.of())).running();
    }

    @AfterEach
    void close() {
        http.close();
    }

    /** The least role that is let in; others hear 403, and strangers 401. */
    @ParameterizedTest
    @CsvSource({
        "GET, /livez, nobody",
        "GET, /readyz/log, nobody",
        "GET, /metrics, reads",
        "GET, /v1/kv/a, reads",
        "GET, /v1/kv?prefix=a, reads",
        "GET, /v1/status, reads",
        "GET, /v1/members, reads",
        "GET, /v1/settings, reads",
        "GET, /v1/locks/a, reads",
        "GET, /nothing, reads",
        "PUT, /v1/kv/a, writes",
        "DELETE, /v1/kv/a, writes",
        "POST, /v1/kv/a, writes",
        "POST, /v1/sessions?client=a, writes",
        "PUT, /v1/sessions/1, writes",
        "PUT, /v1/locks/a?session=1&request=1, writes",
        "DELETE, /v1/leaderships/a?session=1&request=1, writes",
        "PUT, /v1/settings, administers",
        "POST, /v1/snapshot, administers",
        "POST, /v1/members, administers",
        "DELETE, /v1/members/n9, administers",
        "POST, /v1/leadership/transfer, administers",
    })
    void eachRequestNeedsItsRole(String method, String path, String least) {
        boolean open = least.equals("nobody");
        boolean allowed = open;
        assertThat(http.send(method, path, "").status()).isEqualTo(open ? 200 : 401);
        assertThat(http.send(method, path, "", "Authorization", "Bearer unknown")
                        .status())
                .isEqualTo(open ? 200 : 401);
        for (String token : new String[] {"reads", "writes", "administers"}) {
            allowed = allowed || token.equals(least);
            int status = http.send(method, path, "", "Authorization", "bearer  " + token)
                    .status();
            assertThat(status == 401 || status == 403).as(token + " " + status).isEqualTo(!allowed);
        }
    }

    @Test
    void aRefusalHelpsNobodyToGuess() {
        Response none = http.put("/v1/kv/a", "1");
        Response wrong = http.put("/v1/kv/a", "1", "Authorization", "Bearer read");
        Response basic = http.put("/v1/kv/a", "1", "Authorization", "Basic cmVhZHM6");
        Response two = http.put("/v1/kv/a", "1", "Authorization", "Bearer writes", "Authorization", "Bearer writes");

        none.isProblem(401, "unauthenticated", "no");
        assertThat(none.header("www-authenticate")).startsWith("Bearer");
        for (Response other : new Response[] {wrong, basic, two}) {
            assertThat(other.body()).isEqualTo(none.body());
        }
        Response forbidden = http.put("/v1/kv/a", "1", "Authorization", "Bearer reads");
        forbidden.isProblem(403, "forbidden", "no");
        assertThat(forbidden.header("www-authenticate")).as("RFC 6750, 3.1").contains("Bearer", "insufficient_scope");
        assertThat(http.store.revision()).isZero();
        assertThat(http.metrics.scrape())
                .contains("port=\"http\",reason=\"unauthenticated\"} 4.0", "port=\"http\",reason=\"forbidden\"} 1.0");
    }

    @Test
    @Tag("slow")
    void aStreamEndsOnceItsTokenIsRemovedAndOthersGoOn() throws IOException {
        AtomicBoolean ended = new AtomicBoolean();
        Disposable other = stream("writes").doFinally(end -> ended.set(true)).subscribe();
        StepVerifier.create(stream("reads"))
                .expectNextCount(1)
                .then(() -> replaceTokens("writes write\n"))
                .thenConsumeWhile(event -> true)
                .expectComplete()
                .verify(HttpFixture.SOON);
        assertThat(ended).isFalse();
        other.dispose();
    }

    @Tag("campaign")
    @Test
    void aBackupBreaksOffOnceItsTokenIsRemoved() throws Exception {
        BackupRouteTest.fill(http.store);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + http.api.address() + "/v1/backup"))
                .header("Authorization", "Bearer reads")
                .build();
        HttpResponse<InputStream> backup =
                HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream());
        assertThat(backup.statusCode()).isEqualTo(200);
        replaceTokens("writes write\n");
        String refused = "port=\"http\",reason=\"unauthenticated\"} 1.0";
        long deadline = System.nanoTime() + HttpFixture.SOON.toNanos();
        while (!http.metrics.scrape().contains(refused) && System.nanoTime() < deadline) {
            Thread.onSpinWait();
        }
        assertThat(http.metrics.scrape()).contains(refused);

        try (InputStream body = backup.body()) {
            assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
        }
    }

    private Flux<String> stream(String token) {
        return http.client()
                .headers(headers -> headers.set("Authorization", "Bearer " + token))
                .get()
                .uri("/v1/watch")
                .responseContent()
                .asString();
    }

    private void replaceTokens(String text) {
        try {
            Files.writeString(directory.resolve("tokens"), text);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void aClientThatHasATokenMayUseAnyNameOfTheServer() {
        assertThat(http.get("/v1/status", "Host", "db.behind-a-proxy.example", "Authorization", "Bearer reads")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aRequestWhoseHeadersDawdleIsCutOff() throws IOException {
        HttpSettings.Limits impatient =
                new HttpSettings.Limits(Duration.ofSeconds(60), Duration.ofSeconds(15), Duration.ofMillis(300));
        try (HttpFixture server = new HttpFixture(HttpFixture.SOON, impatient).running();
                Socket slow = new Socket(
                        InetAddress.getLoopbackAddress(), server.api.address().port())) {
            byte[] head = "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            slow.getOutputStream().write(head);
            assertThat(slow.getInputStream().read()).isEqualTo('H');

            slow.getOutputStream().write(head, 0, 9);
            slow.getInputStream().readAllBytes(); // to the end of the connection

            assertThat(server.metrics.scrape()).contains("reason=\"slow\"} 1.0");
        }
    }
}
