package io.reactorraft.server.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.CommandLineInterface;
import io.reactorraft.server.cli.console.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What {@code member} asks of servers that refuse, or do not answer. */
class MemberCommandTest {
    private static final String MEMBERS =
            "{\"members\":[{\"id\":\"n4\",\"address\":\"127.0.0.1:7004\",\"learner\":false,\"dataId\":\"0a1b\"}]}";
    private static final String REFUSED = "{\"detail\":\"no\",\"applied\":\"no\"}";
    private static final String UNKNOWN = "{\"type\":\"urn:reactor-raft:problem:outcome-unknown\","
            + "\"applied\":\"unknown\",\"detail\":\"the change goes on by itself\"}";
    private static final String OVERTAKEN = "{\"type\":\"urn:reactor-raft:problem:refused\","
            + "\"applied\":\"unknown\",\"detail\":\"others were asked for\"}";

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final HttpServer server;
    private volatile List<String> members = List.of(MEMBERS);

    MemberCommandTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    /** Of what is asked beside the list, which is always told. */
    @FunctionalInterface
    private interface Answers {
        void to(HttpExchange exchange) throws IOException;
    }

    @AfterEach
    void end() {
        server.stop(0);
    }

    @Test
    void aRemovalOfUnknownOutcomeIsNotRepeatedWithoutTheDataId() {
        int code = run(
                exchange -> tell(exchange, asked.size() == 1 ? 504 : 409, asked.size() == 1 ? UNKNOWN : REFUSED),
                "remove",
                "n4");
        assertThat(code).isEqualTo(ExitCode.REFUSED);
        assertThat(asked).containsOnly("DELETE /v1/members/n4?dataId=0a1b");
    }

    @Test
    void aRefusedRemovalIsNotRepeated() {
        int code = run(exchange -> tell(exchange, 409, REFUSED), "remove", "n4");
        assertThat(code).isEqualTo(ExitCode.REFUSED);
        assertThat(asked).hasSize(1);
    }

    /** Somebody else may have removed or demoted it by then. */
    @Test
    @Tag("slow")
    void anAdditionAndAPromotionThatMayBeDoneAreNotAskedForAgain() {
        Answers unknown = exchange -> tell(exchange, 504, UNKNOWN);
        assertThat(run(unknown, "add", "n4", "127.0.0.1:7009", "--timeout", "2s"))
                .isEqualTo(ExitCode.UNKNOWN);
        assertThat(run(unknown, "promote", "n5", "--timeout", "2s")).isEqualTo(ExitCode.UNKNOWN);
        assertThat(asked).containsExactly("POST /v1/members", "POST /v1/members/n5/promote");
    }

    @Test
    void whatGoesOnByItselfIsWaitedForAndTold() {
        members = List.of(MEMBERS.replace("false", "true"), MEMBERS);
        int code = run(exchange -> tell(exchange, 504, UNKNOWN), "apply", "n4=127.0.0.1:7004");
        assertThat(code).isEqualTo(ExitCode.DONE);
        assertThat(asked).containsExactly("PUT /v1/members");
        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo("not done yet: n4 has no vote yet\n");
    }

    @Test
    void aNewMemberCountsAsAddedWhileItIsStillALearner() {
        members = List.of("{\"members\":[]}", MEMBERS.replace("false", "true"));
        int code = run(exchange -> tell(exchange, 504, UNKNOWN), "add", "n4", "127.0.0.1:7004");
        assertThat(code).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.DONE);
    }

    /** Its members do not come about any more: nothing is to be waited for. */
    @Test
    void aChangeThatAnotherChangeHasOvertakenEndsTheCommandAtOnce() {
        int code = run(exchange -> tell(exchange, 409, OVERTAKEN), "apply", "n4=127.0.0.1:7009", "--timeout", "1h");
        assertThat(code).isEqualTo(ExitCode.UNKNOWN);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("raft-server member apply: others were asked for (refused)\n");
    }

    @Test
    void whatIsMissingIsToldOfEach() throws IOException {
        JsonNode wanted = Json.parse(("[{\"id\":\"n4\",\"address\":\"127.0.0.1:7009\",\"learner\":false},"
                        + "{\"id\":\"n5\",\"learner\":false}]")
                .getBytes(StandardCharsets.UTF_8));
        JsonNode listed = Json.parse(MEMBERS.getBytes(StandardCharsets.UTF_8));
        List<JsonNode> both = List.of(wanted.get(0), wanted.get(1));
        assertThat(new WantedMembers(both, true).missing(listed))
                .isEqualTo("n4 is still known at 127.0.0.1:7004, n5 is no member yet");
        assertThat(new WantedMembers(both.subList(1, 2), true).missing(listed))
                .isEqualTo("n5 is no member yet, n4 is still a member");
        assertThat(new WantedMembers(List.of(), false).missing(listed)).isEmpty();
    }

    /** One list after the other, and the last one from then on. */
    private String members() {
        String now = members.get(0);
        members = members.size() > 1 ? members.subList(1, members.size()) : members;
        return now;
    }

    private void tell(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = (status == 200 ? members() : body).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    private int run(Answers answers, String... command) {
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                if (exchange.getRequestMethod().equals("GET")) {
                    tell(exchange, 200, "");
                } else {
                    asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                    answers.to(exchange);
                }
            }
        });
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        PrintStream told = new PrintStream(err, true, StandardCharsets.UTF_8);
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        List<String> whole = new ArrayList<>(List.of("member"));
        whole.addAll(List.of(command));
        whole.addAll(List.of("--endpoints", endpoint));
        if (!whole.contains("--timeout")) {
            whole.addAll(List.of("--timeout", "60s"));
        }
        int code = CommandLineInterface.run(whole.toArray(new String[0]), Map.of(), nowhere, told);
        server.removeContext("/");
        return code;
    }
}
