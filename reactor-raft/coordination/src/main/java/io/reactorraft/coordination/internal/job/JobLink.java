package io.reactorraft.coordination.internal.job;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.state.JobRules;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Connects one job of this process to the group's memory of that job. {@link JobRunner} and {@link JobRun} reach the
 * group's memory only through this class. It adds the ids of the job and the instance to each command, retries on
 * request, and pairs each result with the log's time. Thread-safe.
 */
final class JobLink {
    /** The pause between two attempts while the group does not answer. */
    static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final String id;
    private final Backend backend;
    private final JobCommands commands;
    private final JobChanges changes;
    private final LateOutcomes lateOutcomes;
    private final Workers workers;

    /** The group's reply to a command. It contains the job's present state, even if the command was refused. */
    record Reply(Result result, JobClock clock, long sentAtNanos) {

        boolean isDone() {
            return result.getOutcome() == Result.Outcome.DONE;
        }

        /** Returns whether all members support jobs. If they do not, the reply contains nothing else. */
        boolean hasMemory() {
            return result.hasJob();
        }

        boolean hasRulesV3() {
            return result.getJob().getThirdRules();
        }

        /** Returns whether the group has refused this outcome only because it lacks version 4 of the rules. */
        boolean stillLacks(JobFinish finish) {
            return JobRules.takesLateOutcome(result.getJob().getJob(), finish);
        }

        /** Returns the job after the command, or null if the group knows no such job. */
        @Nullable
        StoredJob job() {
            return result.getJob().hasJob() ? result.getJob().getJob() : null;
        }
    }

    JobLink(
            String id,
            Backend backend,
            JobCommands commands,
            JobChanges changes,
            LateOutcomes lateOutcomes,
            Workers workers) {
        this.lateOutcomes = lateOutcomes;
        this.commands = commands;
        this.changes = changes;
        this.id = id;
        this.backend = backend;
        this.workers = workers;
    }

    String id() {
        return id;
    }

    /** Sends the command once. */
    Mono<Reply> send(JobCommand.Builder command) {
        return backend.ready().then(Mono.defer(() -> {
            long sent = workers.nanoTime().getAsLong();
            return commands.propose(command.setId(id).setInstance(backend.id()).build())
                    .map(result -> new Reply(
                            result, JobClock.told(workers, result.getJob().getTime()), sent));
        }));
    }

    /** Sends the command again and again, until the group replies or rejects the command. */
    Mono<Reply> insist(JobCommand.Builder command) {
        return send(command)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                        .filter(error -> !(error instanceof RaftException.Rejected))
                        .scheduler(workers.owner()));
    }

    /**
     * Keeps an outcome that was not recorded in time, and sends it in the background: see {@link LateOutcomes#keep}.
     */
    Mono<Void> keep(JobFinish finish) {
        return lateOutcomes.keep(id, finish, insist(JobCommand.newBuilder().setFinish(finish)));
    }

    /** Completes once this job need not wait for a kept outcome: see {@link LateOutcomes#sent}. */
    Mono<Void> lateOutcomeSent() {
        return lateOutcomes.sent(id);
    }

    /** Returns whether the instance of this broken-off run may be about to send the run's outcome. */
    boolean mayGetLateOutcome(StoredRun run) {
        return !run.getInstance().equals(backend.id()) && lateOutcomes.mayComeFromOthers();
    }

    /** Asks the group for version 3 of the rules. Later replies show whether that version is in force. */
    void wantThirdRules() {
        commands.propose(JobCommands.WANT_THIRD_RULES).onErrorComplete().subscribe();
    }

    /** Reports the job's revisions: see {@link JobChanges#follow}. Call this only on the {@link JobThread}. */
    Disposable follow(LongConsumer told) {
        return changes.follow(id, told);
    }
}
