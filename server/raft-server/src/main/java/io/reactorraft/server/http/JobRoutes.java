package io.reactorraft.server.http;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.SessionLists.ListedJob;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import io.reactorraft.server.access.Need;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.LockAnswers;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/** {@code /v1/jobs}: the jobs that Java clients schedule. An id stands in the body, because it may be any text, such as {@code a/../b}. */
record JobRoutes(RequestGate gate) {

    private static final int MAX_BODY_BYTES = 8 << 10;

    /** The time of a firing that does not come. */
    private static final long NEVER = Long.MAX_VALUE;

    List<Route> routes() {
        return List.of(
                new Route("/v1/jobs", Map.of("GET", new ListRoutes(gate)::jobs), Trait.BY_PREFIX),
                action("run", "Running", JobCommand.newBuilder().setRunNow(true).build()),
                action(
                        "pause",
                        "Pausing",
                        JobCommand.newBuilder().setPause(true).build()),
                action(
                        "resume",
                        "Resuming",
                        JobCommand.newBuilder().setPause(false).build()));
    }

    private Route action(String name, String logged, JobCommand action) {
        Route.Handler post = exchange -> {
            Replica replica = exchange.pass(gate);
            return JsonBody.read(exchange, "a job", MAX_BODY_BYTES).flatMap(body -> {
                JsonBody.only(body, "", List.of("id"));
                String id = JsonBody.name(body, "id", ClientSessions.MAX_NAME);
                Command command = Command.newBuilder()
                        .setJob(action.toBuilder().setId(id))
                        .build();
                exchange.permit().require(Need.of(command));
                exchange.permit().log(logged + " the job '" + id + "'", "requested");
                return LockAnswers.ofOperator(replica, command, exchange.remaining())
                        .map(result -> answer(id, result));
            });
        };
        return new Route("/v1/jobs/" + name, Map.of("POST", post), Trait.KEYS, Trait.BY_PREFIX);
    }

    private static Answer answer(String id, Result result) {
        if (result.getOutcome() != Result.Outcome.DONE) {
            throw Problem.at(ProblemType.NOT_FOUND, "id", "there is no job '" + id + "'");
        }
        return Answer.json(state(Json.object(), result.getJob().getJob()));
    }

    private static ObjectNode state(ObjectNode item, StoredJob job) {
        return item.put("id", job.getId()).put("paused", job.getPaused()).put("runRequested", job.getRequested() != 0);
    }

    static void describe(ObjectNode item, ListedJob listed) {
        StoredJob job = listed.stored();
        state(item, job)
                .put("schedule", job.getSchedule())
                .put("owner", job.getOwner().isEmpty() ? null : job.getOwner())
                .put("nextFiring", job.getNext() == NEVER ? null : time(job.getNext()));
        if (listed.retryMillis() != 0) {
            item.put("nextRetry", time(listed.retryMillis()));
        }
        if (job.hasOpen()) {
            run(item.putObject("openRun"), job.getOpen());
        }
        if (job.hasLast()) {
            StoredRun last = job.getLast();
            ObjectNode run = run(item.putObject("lastRun"), last)
                    .put("ended", time(last.getEnded()))
                    .put("outcome", outcome(last.getOutcome()));
            if (!last.getError().isEmpty()) {
                run.put("error", last.getError());
            }
        }
    }

    private static ObjectNode run(ObjectNode item, StoredRun run) {
        return item.put("scheduledTime", time(run.getScheduled()))
                .put("fence", run.getFence())
                .put("attempt", run.getAttempt())
                .put("manual", run.getManual())
                .put("instance", run.getInstance())
                .put("began", time(run.getBegan()));
    }

    private static String outcome(RunOutcome outcome) {
        return switch (outcome) {
            case RUN_SUCCEEDED -> "succeeded";
            case RUN_FAILED -> "failed";
            case RUN_BROKEN_OFF -> "aborted";
            case RUN_OPEN, RUN_UNKNOWN, UNRECOGNIZED -> "unknown";
        };
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
