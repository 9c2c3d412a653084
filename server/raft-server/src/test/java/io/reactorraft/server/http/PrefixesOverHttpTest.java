package io.reactorraft.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** A token with prefixes learns nothing outside them, and changes nothing there. */
class PrefixesOverHttpTest {

    /** The status that orders gets, the method, the path and the body. Each method of each route needs a line. */
    private static final String WALK = """
            200 GET /
            200 GET /page/main.js
            200 GET /livez
            404 GET /livez/none
            200 GET /readyz
            200 GET /readyz/log
            200 GET /v1/access
            200 GET /v1/openapi.json
            200 GET /v1/status
            200 GET /v1/leadership
            200 GET /v1/members
            403 GET /metrics
            403 GET /v1/backup
            403 GET /v1/backup?consistency=stale
            403 GET /v1/settings
            403 PUT /v1/settings {'history':1}
            403 POST /v1/compact
            403 POST /v1/snapshot
            403 POST /v1/members {'id':'n9','address':'127.0.0.1:1'}
            403 PUT /v1/members []
            403 DELETE /v1/members/n2
            403 POST /v1/members/n2/promote
            403 POST /v1/leadership/transfer {'to':'n2'}
            200 GET /v1/kv/config/a
            200 GET /v1/kv/config/a?revision=6
            403 GET /v1/kv/billing/known
            403 HEAD /v1/kv/billing/known
            403 GET /v1/kv/billing/absent
            403 GET /v1/kv/billing/known?revision=2
            403 GET /v1/kv/orders
            403 GET /v1/kv/reactor-raft/probe
            400 GET /v1/kv/orders/%2E%2E/billing/known
            200 PUT /v1/kv/orders/b?session=OWN 1
            403 PUT /v1/kv/orders/b?session=THEIRS 1
            403 PUT /v1/kv/orders/b?lock=billing/known&fence=2 1
            403 PUT /v1/kv/config/a 2
            403 PUT /v1/kv/billing/known 2
            403 PUT /v1/kv/billing/known?ttl=1s 2
            200 DELETE /v1/kv/orders/b
            403 DELETE /v1/kv/config/a
            200 GET /v1/kv?prefix=orders/
            200 GET /v1/kv?prefix=orders/&after=a&revision=5
            200 GET /v1/kv?prefix=orders/&after=p
            200 GET /v1/kv?prefix=orders/&after=a/&fold=true
            200 GET /v1/kv?prefix=reactor-raft/probe/
            200 GET /v1/kv?prefix=reactor-raft/probe/&fold=true
            403 GET /v1/kv
            403 GET /v1/kv?fold=true
            403 GET /v1/kv?prefix=orders
            403 GET /v1/kv?prefix=billing/&revision=2
            403 GET /v1/watch
            403 GET /v1/watch?prefix=orders&from=1
            403 GET /v1/watch?prefix=reactor-raft/probe/&from=1
            200 POST /v1/transactions {'if':[{'key':'config/a','exists':true}],'then':[{'deletePrefix':'orders/'}]}
            403 POST /v1/transactions {'if':[{'key':'billing/known','exists':true}],'then':[]}
            403 POST /v1/transactions {'if':[{'key':'billing/known','revision':1}],'then':[]}
            403 POST /v1/transactions {'if':[{'key':'billing/known','session':THEIRS}],'then':[]}
            403 POST /v1/transactions {'if':[{'lock':'billing/known','fence':2}],'then':[]}
            403 POST /v1/transactions {'then':[{'put':'orders/a','text':'2'},{'delete':'billing/known'}]}
            403 POST /v1/transactions {'then':[{'put':'orders/a','text':'2','session':THEIRS}]}
            403 POST /v1/transactions {'then':[{'deletePrefix':'orders'}]}
            200 PUT /v1/locks/orders/a?session=OWN&request=1
            200 GET /v1/locks/orders/a
            200 GET /v1/locks
            200 GET /v1/locks?prefix=billing/
            200 DELETE /v1/locks/orders/a?session=OWN&request=1
            200 DELETE /v1/locks/billing/known?session=OWN&request=1
            403 GET /v1/locks/billing/known
            403 PUT /v1/locks/billing/known?session=OWN&request=9
            403 PUT /v1/locks/config/a?session=OWN&request=9
            403 PUT /v1/locks/orders/a?session=THEIRS&request=9
            403 DELETE /v1/locks/billing/known?session=THEIRS&request=1
            403 DELETE /v1/locks/orders/a?session=THEIRS&request=2
            200 PUT /v1/leaderships/orders/a?session=OWN&request=3
            200 GET /v1/leaderships/orders/a
            200 GET /v1/leaderships
            200 GET /v1/leaderships?prefix=billing/
            200 DELETE /v1/leaderships/orders/a?session=OWN&request=3
            403 GET /v1/leaderships/billing/known
            403 PUT /v1/leaderships/billing/known?session=OWN&request=9
            403 PUT /v1/leaderships/config/a?session=OWN&request=9
            403 PUT /v1/leaderships/orders/a?session=THEIRS&request=9
            403 DELETE /v1/leaderships/billing/known?session=THEIRS&request=3
            403 DELETE /v1/leaderships/orders/a?session=THEIRS&request=2
            403 POST /v1/free {'lock':'billing/known','fence':2}
            403 POST /v1/free {'lock':'orders/a','fence':2}
            200 GET /v1/jobs
            200 GET /v1/jobs?prefix=billing/
            404 POST /v1/jobs/run {'id':'orders/none'}
            403 POST /v1/jobs/run {'id':'billing/none'}
            403 POST /v1/jobs/pause {'id':'config/none'}
            403 POST /v1/jobs/resume {'id':'billing/none'}
            200 POST /v1/sessions?client=orders/i1
            403 POST /v1/sessions?client=billing/i1
            200 GET /v1/sessions
            200 GET /v1/sessions/OWN
            200 PUT /v1/sessions/OWN
            200 DELETE /v1/sessions/OWN
            410 GET /v1/sessions/OWN
            403 GET /v1/sessions/THEIRS
            403 PUT /v1/sessions/THEIRS
            403 DELETE /v1/sessions/THEIRS
            """;

    private TwoTeams teams;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        teams = new TwoTeams(directory);
    }

    @AfterEach
    void close() {
        teams.close();
    }

    @Test
    @Tag("slow")
    void everyRouteKeepsToThePrefixes() {
        String before = teams.stateOfOthers();
        assertThat(before).contains(TwoTeams.SECRETS);
        List<Route> routes = teams.http.api.routes();
        Set<String> unvisited = new TreeSet<>();
        routes.forEach(
                route -> route.handlers().keySet().forEach(method -> unvisited.add(method + " " + route.path())));
        String walk = WALK.replace("OWN", Long.toString(teams.openSession("orders", "script")))
                .replace("THEIRS", Long.toString(teams.billingsSession()));

        for (String line : walk.lines().toList()) {
            String[] words = (line + " ").split(" ", 4);
            Response answer = teams.send("orders", words[1], words[2], words[3].strip());

            assertThat(answer.status()).as("%s: %s", line, answer.body()).hasToString(words[0]);
            assertThat(answer.headers() + answer.body()).as("%s", line).doesNotContain(TwoTeams.SECRETS);
            Route route = routes.stream()
                    .filter(each -> each.matches(words[2].replaceFirst("\\?.*", "")))
                    .findFirst()
                    .orElseThrow();
            unvisited.remove(words[1] + " " + route.path());
        }

        assertThat(unvisited).as("routes without a line in the walk").isEmpty();
        assertThat(teams.stateOfOthers()).isEqualTo(before);
    }

    @Test
    void theRightToReadEverythingWidensNoRightToWrite() {
        teams.succeed("deployer", "GET", "/v1/kv", "");
        teams.succeed("deployer", "PUT", "/v1/kv/config/a", "2");

        for (String path : List.of("/v1/kv/billing/known", "/v1/sessions/" + teams.billingsSession())) {
            teams.send("deployer", "DELETE", path, "").isProblem(403, "forbidden", "no");
        }
    }

    @Test
    void theLogNamesWhoDeletedManyKeysByTheirNames() {
        for (int count : List.of(99, 100)) {
            List<String> steps = IntStream.range(100, 100 + count)
                    .mapToObj("{'delete':'orders/%d'}"::formatted)
                    .toList();
            teams.succeed("orders", "POST", "/v1/transactions", "{'then':" + steps + "}");
        }

        assertThat(teams.auditLog())
                .singleElement()
                .asString()
                .startsWith("Deleting keys from 'orders/100' to 'orders/199' by orders");
    }

    @Test
    void listsShowAndCountOnlyWhatTheCallerMaySee() {
        long session = teams.openSession("orders", "script");
        teams.succeed("orders", "PUT", "/v1/locks/orders/a?request=1&session=" + session, "");

        for (String list : List.of("/v1/sessions", "/v1/locks")) {
            assertThat(teams.succeed("orders", "GET", list + "?limit=1", "").body())
                    .contains("script", "\"total\":1,\"more\":false");
        }
    }

    @Test
    void aSessionThatWasOpenedWithoutATokenIsClosedToPrefixes() {
        long session = requireNonNull(teams.http
                        .sessions
                        .open("early", Duration.ofMinutes(10))
                        .block(HttpFixture.SOON))
                .number();

        teams.send("orders", "DELETE", "/v1/sessions/" + session, "").isProblem(403, "forbidden", "no");
    }

    @Test
    void eachTeamHasItsOwnIdempotencyKeys() {
        String shared = "5f0c1d2e-3a4b-4c5d-8e6f-708192a3b4c5";
        long before = teams.http.store.revision();

        for (String team : List.of("orders", "billing", "orders", "billing")) {
            Response answer = teams.http.put(
                    "/v1/kv/" + team + "/once", "1", "Authorization", "Bearer " + team, "Idempotency-Key", shared);
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        }

        assertThat(teams.http.store.revision()).isEqualTo(before + 2);
    }

    @Test
    void theMessagesOfAlarmsAreForTokensWithoutPrefixes() {
        teams.http.node.alarms(new Alarm(Alarm.Kind.APPLIER_HALTED, "billing/SECRET"));

        assertThat(teams.succeed("root", "GET", "/v1/status", "").body()).contains("SECRET");
        assertThat(teams.succeed("orders", "GET", "/v1/status", "").body())
                .contains("applier-halted")
                .doesNotContain("SECRET");
    }

    @Test
    void aWatchEndsOnceItsPrefixIsTakenAway() {
        Flux<String> watch = teams.http
                .client()
                .headers(headers -> headers.set("Authorization", "Bearer orders"))
                .get()
                .uri("/v1/watch?prefix=config/&from=1")
                .responseContent()
                .asString();

        StepVerifier.create(watch.scan(String::concat).skipUntil(text -> text.contains("event: put")))
                .assertNext(text -> assertThat(text).doesNotContain(TwoTeams.SECRETS))
                .then(teams::takeConfigFromOrders)
                .thenConsumeWhile(text -> true)
                .expectComplete()
                .verify(HttpFixture.SOON);
        teams.succeed("orders", "GET", "/v1/kv/orders/a", "");
    }

    @Test
    void theLogNamesWhoDeletedAPrefixOrTookABackup() {
        String deletion = "{'if':[{'key':'orders/a','exists':true}],'then':[{'deletePrefix':'orders/'}]}";
        teams.succeed("orders", "POST", "/v1/transactions", deletion);
        teams.send("root", "POST", "/v1/transactions", deletion);
        teams.succeed("root", "HEAD", "/v1/backup", "");
        teams.succeed("root", "GET", "/v1/backup", "");

        assertThat(teams.auditLog())
                .map(line -> line.replaceFirst(" from /127.0.0.1:\\d+", ""))
                .containsExactly(
                        "Deleting the prefix 'orders/' by orders: done at revision 8, keys deleted: 1",
                        "Deleting the prefix 'orders/' by Ada: refused: precondition",
                        "Taking a backup by Ada: begun");
    }
}
