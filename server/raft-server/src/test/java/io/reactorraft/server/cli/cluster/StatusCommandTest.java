package io.reactorraft.server.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.reactorraft.server.cli.Ran;
import io.reactorraft.server.cli.console.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code status}, asked of members that each tell something else. */
class StatusCommandTest {
    private static final String FULL = "has a full disk";

    private HttpServer leader;
    private HttpServer follower;

    @BeforeEach
    void start() throws IOException {
        leader = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        follower = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        leader.start();
        follower.start();
    }

    @AfterEach
    void stop() {
        leader.stop(0);
        follower.stop(0);
    }

    @Test
    void anAlarmOfAnyMemberIsShownAndFailsTheCheck() {
        tells(leader, status("n1", "leader", "", url(leader)));
        tells(follower, status("n2", "follower", "{\"message\":\"" + FULL + "\"}", url(leader)));

        assertThat(run(leader, "status").out()).endsWith("\nALARM n2: " + FULL + "\n");
        assertThat(run(leader, "status", "--check")).satisfies(check -> {
            assertThat(check.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(check.err()).isEqualTo("raft-server status: n2: " + FULL + "\n");
        });
    }

    @Test
    void aMemberThatCopiesASnapshotFailsTheCheck() {
        tells(
                leader,
                status("n1", "leader", "", url(leader))
                        .replace("\"id\":\"n2\"", "\"id\":\"n2\",\"state\":\"snapshot\""));
        tells(follower, status("n2", "follower", "", url(leader)));

        assertThat(run(leader, "status", "--check").err()).isEqualTo("raft-server status: n2 copies a snapshot\n");
    }

    @Test
    void prioritiesAreShownAndAMemberThatRestoresFailsTheCheck() {
        String restores = "\"id\":\"n2\",\"leaderPriority\":-1,\"cannotLead\":\"it restores a snapshot\"";
        tells(leader, status("n1", "leader", "", url(leader)).replace("\"id\":\"n2\"", restores));
        tells(follower, status("n2", "follower", "", url(leader)));

        assertThat(run(leader, "status").out())
                .endsWith("Leader priorities: n1 unknown, n2 -1\nn2 cannot lead now: it restores a snapshot\n");
        assertThat(run(leader, "status", "--check").err())
                .isEqualTo("raft-server status: n2 cannot lead now: it restores a snapshot\n");
    }

    @Test
    void eachCatchUpHasALineWhoeverTellsOfIt() {
        String ofLeader = """
                "catchUps":[{"member":"n3\\u001b[2J","phase":"absent","bytes":600,"durationMillis":9000},
                {"member":"n4","phase":"waiting","bytes":0,"expectedBytes":5000,"durationMillis":1000}],"alarms":""";
        String ofMember = """
                "catchUps":[{"member":"n2","phase":"restoring","bytes":1572864,"expectedBytes":2147483648,
                "bytesPerSecond":1024,"durationMillis":2500}],"alarms":""";
        tells(leader, status("n1", "leader", "", url(leader)).replace("\"alarms\":", ofLeader));
        tells(follower, status("n2", "follower", "", url(leader)).replace("\"alarms\":", ofMember));

        assertThat(run(leader, "status").out()).doesNotContain("\u001b").endsWith("""
                : absent for 9 s, 600 bytes behind
                Catch-up of n4: waiting for 1 s
                Catch-up of n2: restoring for 2 s, 1.5 MiB of 2.0 GiB, 1.0 KiB/s
                """);
    }

    @Test
    void aLeaderWithoutAnAddressForClientsIsTheReasonThatIsGiven() {
        tells(follower, status("n2", "follower", "", null));

        assertThat(run(follower, "status", "--check").err())
                .isEqualTo(
                        "raft-server status: n1 leads, and did not tell who is alive: name its address in --endpoints\n");
    }

    private String status(String id, String role, String alarms, @Nullable String leaderAt) {
        String at = leaderAt == null ? "null" : "\"" + leaderAt + "\"";
        return """
                {"id":"%s","role":"%s","leader":"n1","alarms":[%s],"members":[
                {"id":"n1","voter":true,"active":true,"http":%s},
                {"id":"n2","voter":true,"active":true,"http":"%s"}]}""".formatted(id, role, alarms, at, url(follower));
    }

    private static void tells(HttpServer server, String status) {
        byte[] body = status.getBytes(StandardCharsets.UTF_8);
        server.createContext("/v1/status", exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private static String url(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static Ran run(HttpServer asked, String... command) {
        return Ran.run(Map.of("RAFT_ENDPOINTS", url(asked)), command);
    }
}
