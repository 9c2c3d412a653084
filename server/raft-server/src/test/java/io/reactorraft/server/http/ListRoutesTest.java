package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import tools.jackson.databind.JsonNode;

/** What an operator sees of sessions and locks. */
class ListRoutesTest {

    private final HttpFixture http = new HttpFixture().running();

    @AfterEach
    void close() {
        http.close();
    }

    private long open(String client) {
        return http.send("POST", "/v1/sessions?time=10m&client=" + client, "")
                .json()
                .path("session")
                .asLong();
    }

    private long take(String path, long session, int request) {
        return http.put("/v1/" + path + "?session=" + session + "&request=" + request, "")
                .json()
                .path("fence")
                .asLong();
    }

    @Test
    void aLeadingSlashIsNamedInsteadOfAnEmptyList() {
        assertThat(http.get("/v1/locks?prefix=/jobs/")
                        .isProblem(400, "invalid", "no")
                        .path("detail")
                        .asString())
                .contains("begin with a slash");
    }

    @Test
    void sessionsComeInPagesOldestFirst() {
        long billing = open("billing");
        long first = open("web-1");
        long second = open("web-2");
        take("locks/a", billing, 1);

        assertThat(http.get("/v1/sessions?limit=1").body())
                .isEqualTo("{\"sessions\":[{\"session\":" + billing
                        + ",\"client\":\"billing\",\"time\":\"600s\",\"requests\":1}],\"total\":3,\"more\":true}");
        JsonNode last =
                http.get("/v1/sessions?prefix=web&limit=1&after=" + first).json();
        assertThat(last.findValuesAsString("session")).containsExactly(Long.toString(second));
        assertThat(last.path("more").asBoolean()).isFalse();
    }

    @Test
    void locksAndLeadershipsAreListedApartByName() {
        long billing = open("billing");
        take("locks/b/2", billing, 1);
        take("locks/b/1", billing, 2);
        take("locks/a", billing, 3);
        long fence = take("leaderships/b/1", billing, 4);

        assertThat(http.get("/v1/locks").json().findValuesAsString("name")).containsExactly("a", "b/1", "b/2");
        assertThat(http.get("/v1/locks?prefix=b/&after=b/1").json().findValuesAsString("name"))
                .containsExactly("b/2");
        assertThat(http.get("/v1/leaderships?consistency=stale").body())
                .isEqualTo("{\"leaderships\":[{\"name\":\"b/1\",\"fence\":" + fence
                        + ",\"client\":\"billing\",\"session\":" + billing
                        + ",\"request\":4,\"waitingCount\":0}],\"total\":1,\"more\":false}");
        assertThat(http.get("/v1/locks?limit=1001").status()).isEqualTo(400);
        assertThat(http.get("/v1/sessions?after=x").status()).isEqualTo(400);
    }

    @Test
    void aSearchFindsAPartOfANameAHolderOrASession() {
        long billing = open("Billing-1");
        take("locks/jobs/Report", billing, 1);
        take("locks/jobs/stock", open("web-1"), 1);

        for (String search : List.of("rePort", "ling", Long.toString(billing))) {
            assertThat(http.get("/v1/locks?search=" + search).json().findValuesAsString("name"))
                    .as(search)
                    .containsExactly("jobs/Report");
        }
        assertThat(http.get("/v1/sessions?search=" + billing).json().findValuesAsString("client"))
                .containsExactly("Billing-1");
        assertThat(http.get("/v1/sessions?search=-1&prefix=web").json().findValuesAsString("client"))
                .containsExactly("web-1");
    }

    @Test
    void leakedSessionsAreCountedAndRaiseAnAlarm() {
        take("locks/a", open("billing"), 1);
        assertThat(http.get("/metrics").body())
                .contains(
                        "raft_lock_sessions{group=\"default\"} 1.0",
                        "raft_lock_sessions_idle{group=\"default\"} 0.0",
                        "raft_lock_requests{group=\"default\"} 1.0",
                        "kind=\"sessions-nearly-full\"} 0.0");

        int limit = http.sessions.lists().maxSessions(2);
        Flux.range(0, limit * 9 / 10)
                .flatMap(each -> http.sessions.open("leak", Duration.ofMinutes(10)))
                .blockLast(HttpFixture.SOON);

        assertThat(http.get("/metrics").body())
                .contains("kind=\"sessions-nearly-full\"} 1.0", "kind=\"locks-nearly-full\"} 0.0");
        assertThat(http.get("/v1/status").json().path("alarms").toString())
                .contains("sessions-nearly-full", (limit * 9 / 10 + 1) + " of " + limit, "raft-server sessions");
    }
}
