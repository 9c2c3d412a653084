package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.server.access.Caller;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Who may use whose session, and what the log says of it. */
class SessionAccessTest {
    private static final String TOKENS =
            "bills write billing\nbills-too write billing\nreports write reporting\nadministers admin night-shift\nreads read\n";

    @TempDir
    private Path directory;

    private final Logger log = (Logger) LoggerFactory.getLogger(PortAccess.class);
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();

    @BeforeEach
    void listen() {
        said.start();
        log.addAppender(said);
        log.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(said);
        log.setLevel(null);
    }

    @Test
    void anAdministratorMayTakeALockAwayAndIsLogged() throws IOException {
        try (HttpFixture http = guarded()) {
            long session = holding(http, "bills");

            assertThat(send(http, "DELETE", lock(session), "administers").status())
                    .isEqualTo(200);
            assertThat(send(http, "DELETE", "/v1/sessions/" + session, "administers")
                            .status())
                    .isEqualTo(200);

            assertThat(lines())
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .contains("DELETE /v1/locks/stock", "by night-shift from", ": done"),
                            line -> assertThat(line)
                                    .contains("session " + session + " of 'job\\n1'", "by night-shift"));
        }
    }

    @Test
    void aSessionBelongsToTheNameOfTheTokenThatOpenedIt() throws IOException {
        try (HttpFixture http = guarded()) {
            long session = holding(http, "bills");
            String path = "/v1/sessions/" + session;

            for (String method : List.of("PUT", "DELETE")) {
                send(http, method, path, "reports").isProblem(403, "forbidden", "no");
                send(http, method, lock(session), "reports").isProblem(403, "forbidden", "no");
            }
            assertThat(send(http, "GET", "/v1/locks/stock", "reports").status()).isEqualTo(200);
            assertThat(send(http, "PUT", path, "bills-too").status())
                    .as("another token of the same name")
                    .isEqualTo(200);
            assertThat(send(http, "DELETE", path, "administers").status()).isEqualTo(200);

            send(http, "PUT", path, "bills").isProblem(410, "session-ended", "no");
            assertThat(send(http, "DELETE", lock(session), "bills").status()).isEqualTo(200);
            assertThat(lines()).singleElement().asString().contains("by night-shift");
        }
    }

    @Test
    void aWriterCannotUseTheSessionOfAJavaClient() throws IOException {
        try (HttpFixture http = guarded()) {
            long session = Objects.requireNonNull(http.node
                            .clientSessions()
                            .open("shop/a", Duration.ofMinutes(10), Caller.ofSecret(new byte[16]))
                            .block(HttpFixture.SOON))
                    .number();

            for (String method : List.of("PUT", "DELETE")) {
                send(http, method, "/v1/sessions/" + session, "bills").isProblem(403, "forbidden", "no");
                send(http, method, lock(session), "bills").isProblem(403, "forbidden", "no");
            }
        }
    }

    @Test
    void aSessionWhoseCallerIsNotKnownStaysOpenToEveryWriter() throws IOException {
        try (HttpFixture http = guarded()) {
            long session = Objects.requireNonNull(http.node
                            .clientSessions()
                            .open("from before", Duration.ofMinutes(10))
                            .block(HttpFixture.SOON))
                    .number();

            assertThat(send(http, "PUT", lock(session), "reports").status()).isEqualTo(200);
        }
    }

    @Test
    void withoutTokensOnlyTheEndOfASessionThatHasALockIsLogged() {
        try (HttpFixture http = new HttpFixture().running()) {
            long tidy = holding(http, "none");
            http.delete(lock(tidy));
            http.delete("/v1/sessions/" + tidy);
            http.delete("/v1/sessions/" + tidy);
            long holds = holding(http, "none");
            http.delete("/v1/sessions/" + holds);

            assertThat(lines()).singleElement().asString().contains("session " + holds, "by somebody without a token");
        }
    }

    @Test
    void rolesAndOwnSessionsGuardKeysToo() throws IOException {
        try (HttpFixture http = guarded()) {
            long session = holding(http, "bills");
            String key = "/v1/kv/a?session=" + session;
            String[] once = {"Authorization", "Bearer bills", "Idempotency-Key", new UUID(1, 1).toString()};

            send(http, "PUT", key, "reports").isProblem(403, "forbidden", "no");
            send(http, "POST", "/v1/transactions", "reads").isProblem(403, "forbidden", "no");
            send(http, "POST", "/v1/compact", "bills").isProblem(403, "forbidden", "no");
            assertThat(http.put(key, "1", once).status()).isEqualTo(200);

            send(http, "DELETE", "/v1/sessions/" + session, "bills");
            send(http, "PUT", key, "bills").isProblem(410, "session-ended", "no");
            assertThat(http.put(key, "1", once).status())
                    .as("a retry gets the first answer")
                    .isEqualTo(200);
        }
    }

    private HttpFixture guarded() throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), TOKENS);
        return new HttpFixture(new SecurityFiles(null, null, tokens, Set.of())).running();
    }

    private static long holding(HttpFixture http, String token) {
        long session = send(http, "POST", "/v1/sessions?client=job%0A1&time=10m", token)
                .json()
                .path("session")
                .asLong();
        assertThat(send(http, "PUT", lock(session), token).status()).isEqualTo(200);
        return session;
    }

    private static String lock(long session) {
        return "/v1/locks/stock?session=" + session + "&request=1";
    }

    private static Response send(HttpFixture http, String method, String path, String token) {
        return http.send(method, path, "", "Authorization", "Bearer " + token);
    }

    private List<String> lines() {
        synchronized (said) { // as it appends
            return said.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }
}
