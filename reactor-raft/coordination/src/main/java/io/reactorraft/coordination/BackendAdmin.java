package io.reactorraft.coordination;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.job.JobCommands;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.JobRules;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.state.Results;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobCounts;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.ListQuery;
import io.reactorraft.coordination.proto.ListedName;
import io.reactorraft.coordination.proto.ListedSession;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Implements {@link CoordinationAdmin} with queries and commands that go to the local node or, for a client, to the servers. */
final class BackendAdmin implements CoordinationAdmin {
    private static final int FORGET_TRIES = 3;
    private static final Duration FORGET_PAUSE = Duration.ofMillis(500);

    private final Backend backend;
    private final JobCommands commands;
    private final Workers workers;

    BackendAdmin(Backend backend, JobCommands commands, Workers workers) {
        this.commands = commands;
        this.backend = backend;
        this.workers = workers;
    }

    @Override
    public Mono<Listing<JobStatus>> jobs() {
        return list(ListQuery.Subject.JOBS, Answer::getJobsList, BackendAdmin::job);
    }

    @Override
    public Mono<Listing<JobStatus>> jobsAfter(String id) {
        return list(Queries.jobsAfter(id), Answer::getJobsList, BackendAdmin::job);
    }

    /**
     * Deletes a job's record. Tries several times, because two preconditions may take a moment: the Raft group must move to version 3 of
     * the coordination state machine, and a job that has just stopped must release its named leadership.
     */
    @Override
    public Mono<Boolean> forget(String job) {
        JobCommand forget = JobCommand.newBuilder().setId(job).setForget(true).build();
        Mono<Result> forgotten = commands.propose(JobCommands.WANT_THIRD_RULES)
                .filter(result -> result.getJob().getThirdRules())
                .flatMap(inForce -> commands.propose(forget))
                .filter(result -> !result.getJob().hasJob());
        return Flux.range(0, FORGET_TRIES)
                .concatMap(before -> forgotten.delaySubscription(FORGET_PAUSE.multipliedBy(before), workers.owner()))
                .hasElements()
                .publishOn(workers.signals());
    }

    @Override
    public Mono<Listing<HeldName>> locks() {
        return list(ListQuery.Subject.LOCKS, Answer::getNamesList, BackendAdmin::name);
    }

    @Override
    public Mono<Listing<HeldName>> leaderships() {
        return list(ListQuery.Subject.LEADERSHIPS, Answer::getNamesList, BackendAdmin::name);
    }

    @Override
    public Mono<Listing<SessionStatus>> sessions() {
        return list(ListQuery.Subject.SESSIONS, Answer::getSessionsList, BackendAdmin::session);
    }

    private <M, T> Mono<Listing<T>> list(
            ListQuery.Subject subject, Function<Answer, List<M>> items, Function<M, T> convert) {
        Query query = Query.newBuilder()
                .setList(ListQuery.newBuilder().setSubject(subject))
                .build();
        return list(query, items, convert);
    }

    private <M, T> Mono<Listing<T>> list(Query query, Function<Answer, List<M>> items, Function<M, T> convert) {
        return backend.ask(query, Consistency.LINEARIZABLE)
                .publishOn(workers.signals())
                .map(answer ->
                        new Listing<>(items.apply(answer).stream().map(convert).toList(), answer.getTotal()));
    }

    @Override
    public Mono<Boolean> runNow(String job) {
        return steer(job, JobCommand.newBuilder().setRunNow(true));
    }

    @Override
    public Mono<Boolean> pause(String job) {
        return steer(job, JobCommand.newBuilder().setPause(true));
    }

    @Override
    public Mono<Boolean> resume(String job) {
        return steer(job, JobCommand.newBuilder().setPause(false));
    }

    private Mono<Boolean> steer(String job, JobCommand.Builder command) {
        return job.length() > Job.MAX_ID
                ? Mono.just(false)
                : change(Commands.job(command.setId(job).build()));
    }

    /** Frees a lock by force. The command names the holder's fencing token, so that a duplicate cannot take it from the next holder. */
    @Override
    public Mono<Boolean> freeLock(String name) {
        return backend.ask(Queries.holder(Kind.LOCK, name), Consistency.LINEARIZABLE)
                .publishOn(workers.signals())
                .flatMap(held -> held.hasHolder() ? change(Commands.free(name, held.getFence())) : Mono.just(false));
    }

    private Mono<Boolean> change(Command command) {
        return backend.propose(command).publishOn(workers.signals()).map(result -> {
            if (result.equals(Results.FIRST_RULES)) {
                throw new RaftException.Rejected(
                        "this needs version 2 of the coordination, which some members do not know: upgrade all members");
            }
            return result.getOutcome() == Result.Outcome.DONE;
        });
    }

    @Override
    public Mono<Boolean> remembersJobs() {
        return backend.propose(Commands.job(JobCommand.getDefaultInstance()))
                .publishOn(workers.signals())
                .map(Result::hasJob);
    }

    private static JobStatus job(StoredJob job) {
        JobCounts counts = job.getCounts();
        return new JobStatus(
                job.getId(),
                job.getSchedule(),
                job.getOwner().isEmpty() ? null : job.getOwner(),
                job.getNext() == JobRules.NEVER ? null : Instant.ofEpochMilli(job.getNext()),
                job.getPaused(),
                job.getRequested() != 0,
                job.hasOpen() ? run(job.getOpen()) : null,
                job.hasLast() ? run(job.getLast()) : null,
                Instant.ofEpochMilli(job.getSince()),
                new JobStatus.Counts(
                        counts.getSucceeded(),
                        counts.getFailed(),
                        counts.getBrokenOff(),
                        counts.getMerged(),
                        counts.getMissed(),
                        counts.getUnknown(),
                        counts.getSkipped()));
    }

    private static JobStatus.Run run(StoredRun run) {
        JobStatus.Outcome outcome = switch (run.getOutcome()) {
            case RUN_OPEN -> JobStatus.Outcome.OPEN;
            case RUN_SUCCEEDED -> JobStatus.Outcome.SUCCEEDED;
            case RUN_FAILED -> JobStatus.Outcome.FAILED;
            case RUN_BROKEN_OFF -> JobStatus.Outcome.BROKEN_OFF;
            case RUN_UNKNOWN, UNRECOGNIZED -> JobStatus.Outcome.UNKNOWN;
        };
        return new JobStatus.Run(
                Instant.ofEpochMilli(run.getScheduled()),
                run.getFence(),
                run.getAttempt(),
                run.getManual(),
                run.getInstance(),
                Instant.ofEpochMilli(run.getBegan()),
                outcome == JobStatus.Outcome.OPEN ? null : Instant.ofEpochMilli(run.getEnded()),
                outcome,
                run.getError().isEmpty() ? null : run.getError());
    }

    private static HeldName name(ListedName name) {
        List<Party> parties = name.getPartiesList().stream()
                .map(party -> new Party(party.getInstance(), party.getSession()))
                .toList();
        return new HeldName(
                name.getName(), parties.get(0), name.getFence(), parties.subList(1, parties.size()), name.getWaiting());
    }

    private static SessionStatus session(ListedSession session) {
        return new SessionStatus(
                session.getId(),
                session.getInstance(),
                Duration.ofMillis(session.getSessionMillis()),
                session.getClient(),
                session.getRequests(),
                session.getRevoked());
    }
}
