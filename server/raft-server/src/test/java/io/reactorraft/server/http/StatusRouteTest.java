package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.RaftVersion;
import io.reactorraft.Role;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusRouteTest {

    @Test
    void theLeaderKnowsHowFarItsPeersAre() {
        try (HttpFixture http = new HttpFixture().running()) {
            HttpFixture.Response status = http.get("/v1/status");
            assertThat(status.status()).isEqualTo(200);
            assertThat(status.header("content-type")).isEqualTo("application/json");
            assertThat(status.body())
                    .isEqualTo("{\"id\":\"n1\",\"clusterId\":\"test\",\"version\":\"1.2.3\",\"commit\":\""
                            + RaftVersion.commit() + "\",\"term\":3,"
                            + "\"role\":\"leader\",\"leader\":\"n1\",\"commitIndex\":8,\"appliedIndex\":7,"
                            + "\"lastIndex\":9,\"lastTerm\":2,\"firstIndex\":1,\"revision\":0,\"compactedRevision\":0,"
                            + "\"electionInMillis\":1500,\"heartbeatInMillis\":100,\"alarms\":[],\"members\":["
                            + "{\"id\":\"n1\",\"address\":\"127.0.0.1:7001\",\"http\":\"http://127.0.0.1:8001\","
                            + "\"rsocket\":null,\"voter\":true,\"match\":9,\"state\":\"replicate\",\"active\":true,\"silentMillis\":null},"
                            + "{\"id\":\"n2\",\"address\":\"127.0.0.1:7002\",\"http\":null,"
                            + "\"rsocket\":null,\"voter\":false,\"match\":4,\"state\":\"probe\",\"active\":false,\"silentMillis\":null}],"
                            + "\"rules\":{\"version\":1,\"latestVersion\":2,\"heldUpBy\":[\"n2\"]},"
                            + "\"parts\":[{\"name\":\"coordination\",\"version\":2,\"heldUpBy\":[]}],\"catchUps\":[]}");
        }
    }

    @Test
    void aCatchUpIsShownWithItsProgress() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.node.catchUps(new CatchUp("n2", CatchUp.Phase.SENDING, 100, 300, 40, Duration.ofMillis(2_500)));
            assertThat(http.get("/v1/status").json().path("catchUps"))
                    .hasToString("[{\"member\":\"n2\",\"phase\":\"sending\",\"bytes\":100,\"expectedBytes\":300,"
                            + "\"bytesPerSecond\":40,\"durationMillis\":2500}]");
        }
    }

    @Test
    void aFollowerShowsNoProgressOfItsPeers() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.node.leadership(4, Role.FOLLOWER, null);
            HttpFixture.Response status = http.get("/v1/status");
            assertThat(status.json().path("leader").isNull()).isTrue();
            assertThat(status.json().get("heartbeatInMillis").isNull()).isTrue();
            assertThat(status.json().path("role").asString()).isEqualTo("follower");
            status.json().path("members").forEach(member -> {
                assertThat(member.get("match").isNull()).isTrue();
                assertThat(member.get("state").isNull()).isTrue();
                assertThat(member.get("active").isNull()).isTrue();
            });
        }
    }

    @Test
    void aStateThatDiffersIsShownAsDivergenceWithItsIndex() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.node.alarms(new Alarm(Alarm.Kind.STATE_DIFFERS, "the hash of the state machine at index 17 is 1"));
            assertThat(http.get("/v1/status").json().at("/alarms/1").toString())
                    .contains("\"kind\":\"divergence\"", "\"node\":\"n1\"", "\"index\":17");
            assertThat(http.get("/metrics").body()).contains("raft_alarm{group=\"default\",kind=\"divergence\"} 1.0");

            http.node.alarms();
            assertThat(http.get("/v1/status").json().path("alarms")).isEmpty();
            assertThat(http.get("/metrics").body()).contains("raft_alarm{group=\"default\",kind=\"divergence\"} 0.0");
        }
    }

    @Test
    void takesNoParameters() {
        try (HttpFixture http = new HttpFixture().running()) {
            assertThat(http.get("/v1/status?verbose=1")
                            .isProblem(400, "invalid", "no")
                            .path("field")
                            .asString())
                    .isEqualTo("verbose");
        }
    }

    /** A proxy may send a name of its own, as the docs advise, and the browser has that of the proxy. */
    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, same-origin, 200",
        "Sec-Fetch-Site, same-site, 403",
        "Sec-Fetch-Site, cross-site, 403",
        "X-Forwarded-Host, raft.example.org, 200",
        "X-Forwarded-Host, other.example.org, 403",
        "X-Other, none, 403",
    })
    void aPageBehindAProxyMayAskAndAForeignOneMayNot(String header, String value, int status) {
        try (HttpFixture http = new HttpFixture().running()) {
            HttpFixture.Response answer = http.send(
                    "POST",
                    "/v1/snapshot",
                    "",
                    "Host",
                    "localhost",
                    "Origin",
                    "https://raft.example.org",
                    header,
                    value);
            assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        }
    }
}
