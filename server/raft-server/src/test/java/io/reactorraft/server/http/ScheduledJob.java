package io.reactorraft.server.http;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobDefine;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.JobLook;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.time.Instant;

/** Sends the commands with which a Java client owns and runs a job. */
public final class ScheduledJob {

    public static final String OWNER = "shop/orders-7d9f8c6b5d-x2k4q";
    static final Instant NEXT = Instant.parse("2100-01-01T03:00:00Z");

    private final ClientSessions sessions;
    private final String id;
    private final long session;

    public ScheduledJob(HttpFixture http, String id) {
        this(http, id, "cron 0 0 3 * * *");
    }

    public ScheduledJob(HttpFixture http, String id, String schedule) {
        this.sessions = http.sessions;
        this.id = id;
        this.session = requireNonNull(
                        sessions.open(OWNER, Duration.ofMinutes(10)).block(SOON))
                .number();
        long next = NEXT.toEpochMilli();
        long now = requireNonNull(sessions.backend()
                        .propose(Command.newBuilder().setJob(command()).build())
                        .block(SOON))
                .getJob()
                .getTime();
        send(command()
                .setDefine(JobDefine.newBuilder()
                        .setSchedule(schedule)
                        .setSince(now)
                        .setNext(next)));
        send(command().setLook(JobLook.newBuilder().setOwns(true)));
    }

    /** Begins a requested run, and answers its fencing token. */
    public long begin() {
        StoredJob job = send(command().setRunNow(true));
        ClientSessions.Request lock = new ClientSessions.Request(ClientSessions.Kind.LOCK, id + " (run)", session, 1);
        long fence =
                requireNonNull(sessions.take(lock, Duration.ZERO).block(SOON)).number();
        send(command()
                .setRevision(job.getRevision())
                .setBegin(JobBegin.newBuilder().setFence(fence).setCause(JobBegin.Cause.REQUEST)));
        return fence;
    }

    public void finish(long fence, RunOutcome outcome, String error) {
        send(command()
                .setFinish(JobFinish.newBuilder()
                        .setFence(fence)
                        .setOutcome(outcome)
                        .setError(error)));
    }

    /** Tells the group when the failed run will be retried, as its owner does. */
    public void planRetry(Instant time) {
        send(command().setLook(JobLook.newBuilder().setOwns(true)).setRevision(time.toEpochMilli()));
    }

    void endOwner() {
        sessions.end(session).block(SOON);
    }

    /** What the cluster has of the job. */
    public StoredJob stored() {
        return send(command().setLook(JobLook.getDefaultInstance()));
    }

    private JobCommand.Builder command() {
        return JobCommand.newBuilder().setId(id).setInstance(OWNER);
    }

    private StoredJob send(JobCommand.Builder job) {
        Result result = requireNonNull(sessions.backend()
                .propose(Command.newBuilder().setJob(job).build())
                .block(SOON));
        assertThat(result.getOutcome()).as("%s", job).isEqualTo(Result.Outcome.DONE);
        return result.getJob().getJob();
    }
}
