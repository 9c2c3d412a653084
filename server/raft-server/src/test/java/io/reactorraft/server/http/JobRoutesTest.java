package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What an operator sees of jobs, and who may run or pause a job and free a lock. */
class JobRoutesTest {

    private TwoTeams teams;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        teams = new TwoTeams(directory);
    }

    @AfterEach
    void close() {
        teams.close();
    }

    private JsonNode get(String token, String path) {
        return teams.http.get(path, "Authorization", "Bearer " + token).json();
    }

    /** The body has single quotes. */
    private Response post(String token, String path, String body) {
        return teams.http.send(
                "POST",
                path,
                body.replace('\'', '"'),
                "Authorization",
                "Bearer " + token,
                "Content-Type",
                "application/json");
    }

    @Test
    void aJobIsListedWithItsOwnerItsLastOutcomeAndItsNextFiring() {
        ScheduledJob job = new ScheduledJob(teams.http, "orders/a");
        job.finish(job.begin(), RunOutcome.RUN_FAILED, "no paper");
        job.begin();

        JsonNode running = get("root", "/v1/jobs?prefix=orders/").at("/jobs/0");
        assertThat(List.of("/id", "/owner", "/nextFiring", "/lastRun/outcome", "/lastRun/error", "/openRun/instance"))
                .map(field -> running.at(field).asString())
                .containsExactly(
                        "orders/a",
                        ScheduledJob.OWNER,
                        ScheduledJob.NEXT.toString(),
                        "failed",
                        "no paper",
                        ScheduledJob.OWNER);

        job.endOwner();
        JsonNode orphan = get("root", "/v1/jobs?prefix=orders/").at("/jobs/0");
        assertThat(orphan.path("owner").isNull()).isTrue();
        assertThat(orphan.at("/lastRun/outcome").asString()).isEqualTo("aborted");
        assertThat(orphan.has("openRun")).isFalse();
    }

    @Test
    void aPlannedRetryIsListedUntilAPauseEndsIt() {
        ScheduledJob job = new ScheduledJob(teams.http, "orders/a");
        job.finish(job.begin(), RunOutcome.RUN_FAILED, "no paper");
        job.planRetry(Instant.parse("2099-01-01T00:20:00Z"));
        assertThat(get("orders", "/v1/jobs").findValuesAsString("nextRetry")).containsExactly("2099-01-01T00:20:00Z");

        post("orders", "/v1/jobs/pause", "{'id':'orders/a'}");
        assertThat(get("orders", "/v1/jobs").findValues("nextRetry")).isEmpty();
    }

    @Test
    void aTeamPagesThroughItsOwnJobsAlone() {
        List.of("orders/b", "orders/a").forEach(id -> new ScheduledJob(teams.http, id).endOwner());

        JsonNode first = get("orders", "/v1/jobs?limit=1");
        assertThat(first.findValuesAsString("id")).containsExactly("orders/a");
        assertThat(first.toString()).endsWith("\"total\":2,\"more\":true}");
        assertThat(get("orders", "/v1/jobs?after=orders/a").findValuesAsString("id"))
                .containsExactly("orders/b");
        assertThat(get("orders", "/v1/jobs?prefix=billing/").path("jobs")).isEmpty();
        assertThat(get("orders", "/v1/jobs?search=/B").findValuesAsString("id")).containsExactly("orders/b");
        assertThat(get("orders", "/v1/jobs?search=secret").path("jobs")).isEmpty();
        assertThat(get("deployer", "/v1/jobs").path("jobs")).hasSize(3);
    }

    @Test
    void whoMayWriteAJobsIdRunsPausesAndResumesIt() {
        ScheduledJob job = new ScheduledJob(teams.http, "orders/../a b");
        String named = "{'id':'orders/../a b'}";
        for (String action : List.of("/v1/jobs/run", "/v1/jobs/pause", "/v1/jobs/resume")) {
            post("billing", action, named).isProblem(403, "forbidden", "no");
            post("deployer", action, named).isProblem(403, "forbidden", "no");
            post("billing", action, "{'id':'orders/none'}").isProblem(403, "forbidden", "no");
            post("orders", action, "{'id':'orders/none'}").isProblem(404, "not-found", "no");
        }
        assertThat(job.stored().getRequested()).isZero();

        assertThat(post("orders", "/v1/jobs/pause", named).body())
                .isEqualTo("{\"id\":\"orders/../a b\",\"paused\":true,\"runRequested\":false}");
        post("orders", "/v1/jobs/run", named);
        assertThat(job.stored().getPaused()).isTrue();
        assertThat(job.stored().getRequested()).isPositive();
        post("root", "/v1/jobs/resume", named);
        assertThat(job.stored().getPaused()).isFalse();
        assertThat(teams.auditLog()).anyMatch(line -> line.startsWith("Pausing the job 'orders/../a b' by orders"));
    }

    @Test
    void onlyAnAdminFreesALockAndOnlyFromTheHolderThatWasMeant() {
        long fence = get("root", "/v1/locks/billing/known").path("fence").asLong();
        String held = "{'lock':'billing/known','fence':" + fence + "}";
        String heartbeat = "/v1/sessions/" + teams.billingsSession();

        post("billing", "/v1/free", held).isProblem(403, "forbidden", "no");
        post("root", "/v1/free", "{'lock':'billing/known','fence':" + (fence + 1) + "}")
                .isProblem(409, "refused", "no");
        assertThat(get("billing", "/v1/locks").findValues("freed")).isEmpty();

        assertThat(post("root", "/v1/free", held).status()).isEqualTo(200);
        assertThat(get("billing", "/v1/locks").findValuesAsString("freed"))
                .as("all locks of the session")
                .containsExactly("true", "true");
        assertThat(get("billing", "/v1/leaderships").findValuesAsString("endsWithin"))
                .containsExactly("600s", "600s");
        teams.http.put(heartbeat, "", "Authorization", "Bearer billing").isProblem(410, "session-ended", "no");
        assertThat(teams.auditLog()).anyMatch(line -> line.startsWith("Freeing the lock 'billing/known' by Ada"));
    }

    @Test
    void aWrongBodyIsRefusedByItsField() {
        String tooLong = "{'id':'" + "a".repeat(513) + "'}";
        for (String body : List.of("{}", "[]", "{'id':''}", "{'id':1}", "{'id':'\\ud800'}", tooLong)) {
            assertThat(refusedField("/v1/jobs/run", body)).as(body).isEqualTo("id");
        }
        assertThat(refusedField("/v1/jobs/run", "{'name':'a'}")).isEqualTo("name");
        for (String fence : List.of("", ",'fence':0", ",'fence':1.5", ",'fence':'1'", ",'fence':null")) {
            assertThat(refusedField("/v1/free", "{'lock':'a'" + fence + "}"))
                    .as(fence)
                    .isEqualTo("fence");
        }
    }

    private String refusedField(String path, String body) {
        return post("root", path, body)
                .isProblem(400, "invalid", "no")
                .path("field")
                .asString();
    }
}
