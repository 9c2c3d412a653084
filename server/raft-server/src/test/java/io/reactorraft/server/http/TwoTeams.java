package io.reactorraft.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.TextFormat;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.http.HttpFixture.Response;
import io.reactorraft.server.rsocket.RSocketApi;
import io.reactorraft.spi.internal.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A server on which the team "billing" has keys, locks, a session and a job, and the team "orders" has a token with prefixes. */
public final class TwoTeams implements AutoCloseable {

    /** Stands in billing's keys, values and names, as text and in base64. No request of a test has it, so no answer may. */
    public static final List<String> SECRETS = List.of("SECRET", "U0VDUkVU");

    private static final String TOKENS = """
            root admin Ada
            billing write:billing/ billing
            orders read:config/,write:orders/ orders
            slashless read:config,write:orders slashless
            deployer read:*,write:config/ deployer
            """;

    final HttpFixture http;
    private final Path tokens;
    private final Logger audit = (Logger) LoggerFactory.getLogger(PortAccess.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final long billingsSession;

    public TwoTeams(Path directory) throws IOException {
        tokens = Files.writeString(directory.resolve("tokens"), TOKENS);
        http = new HttpFixture(new SecurityFiles(null, null, tokens, Set.of())).running();
        http.node.rules(5);
        billingsSession = openSession("billing", "SECRET");
        for (String key : List.of(
                "billing/SECRET",
                "billing/known",
                "orders-SECRET",
                "reactor-raft/probe",
                "reactor-raft/probe/SECRET")) {
            succeed("root", "PUT", "/v1/kv/" + key, "SECRET");
        }
        succeed("root", "PUT", "/v1/kv/config/a", "1");
        succeed("root", "PUT", "/v1/kv/orders/a", "1");
        int request = 0;
        for (String name : List.of(
                "locks/billing/known",
                "locks/billing/SECRET",
                "leaderships/billing/known",
                "leaderships/billing/SECRET")) {
            request++;
            succeed("billing", "PUT", "/v1/" + name + "?session=" + billingsSession + "&request=" + request, "");
        }
        Command job = TextFormat.parse(
                "job {id:'billing/SECRET' instance:'billing/i1' define {schedule:'daily' since:4102444800000 next:4102444800000}}",
                Command.class);
        assertThat(http.sessions.backend().propose(job).block(HttpFixture.SOON))
                .asString()
                .contains("SECRET");
        logged.start();
        audit.addAppender(logged);
        audit.setLevel(Level.INFO);
    }

    public long billingsSession() {
        return billingsSession;
    }

    public RSocketApi openRSocket() {
        return requireNonNull(RSocketApi.open(
                        new HostPort("127.0.0.1", 0),
                        http.gate,
                        "1.2.3",
                        HttpFixture.SOON,
                        http.access.portAccess("rsocket"))
                .block(HttpFixture.SOON));
    }

    /** All that orders may not change, as an administrator sees it. */
    public String stateOfOthers() {
        Stream<String> keys =
                Stream.of("b", "config", "orders-", "reactor-raft").map(prefix -> "/v1/kv?prefix=" + prefix);
        Stream<String> rest = Stream.of(
                "/v1/locks?prefix=b",
                "/v1/leaderships?prefix=b",
                "/v1/sessions/" + billingsSession,
                "/v1/settings",
                "/v1/members");
        return http.store.compactedRevision() + " "
                + Stream.concat(keys, rest)
                        .map(path -> ((ObjectNode)
                                        succeed("root", "GET", path, "").json())
                                .remove(List.of("revision", "total")))
                        .toList();
    }

    /** Leaves the token of orders valid, but takes its right to read config/. */
    public void takeConfigFromOrders() {
        try {
            Files.writeString(tokens, TOKENS.replace("read:config/,", ""));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public List<String> auditLog() {
        synchronized (logged) {
            return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }

    public JsonNode read(String token, String path) {
        return succeed(token, "GET", path, "").json();
    }

    public void transact(String body) {
        succeed("root", "POST", "/v1/transactions", body);
    }

    long openSession(String token, String client) {
        return succeed(token, "POST", "/v1/sessions?time=10m&client=" + client, "")
                .json()
                .path("session")
                .asLong();
    }

    Response succeed(String token, String method, String path, String body) {
        Response answer = send(token, method, path, body);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer;
    }

    /** The body may have single quotes in place of double ones. */
    Response send(String token, String method, String path, String body) {
        return http.send(
                method,
                path,
                body.replace('\'', '"'),
                "Authorization",
                "Bearer " + token,
                "Content-Type",
                "application/json",
                "Accept",
                "application/json");
    }

    @Override
    public void close() {
        audit.detachAppender(logged);
        audit.setLevel(null);
        http.close();
    }
}
