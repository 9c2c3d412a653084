package io.reactorraft.coordination.internal.job;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.backend.Backend;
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

/** The way from one job of this process to the group's memory of it. Thread-safe. */
final class JobLink {
    /** Between tries while the group does not answer. */
    static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final String id;
    private final Backend backend;
    private final JobCommands commands;
    private final JobChanges changes;
    private final LateOutcomes lateOutcomes;
    private final Workers workers;

    /** The answer to a command, when it came, and when the command was sent. */
    record Reply(Result result, JobClock clock, long sentAtNanos) {

        boolean isDone() {
            return result.getOutcome() == Result.Outcome.DONE;
        }

        /** Whether all members know jobs. If not, the reply says nothing else. */
        boolean hasMemory() {
            return result.hasJob();
        }

        boolean hasRulesV3() {
            return result.getJob().getThirdRules();
        }

        /** Whether the group has refused this outcome only because it lacks version 4 of the rules. */
        boolean stillLacks(JobFinish finish) {
            return JobRules.takesLateOutcome(result.getJob().getJob(), finish);
        }

        /** Null: the group knows no such job. */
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

    /** Tries once. */
    Mono<Reply> send(JobCommand.Builder command) {
        return backend.ready().then(Mono.defer(() -> {
            long sent = workers.nanoTime().getAsLong();
            return commands.propose(command.setId(id).setInstance(backend.id()).build())
                    .map(result -> new Reply(
                            result, JobClock.told(workers, result.getJob().getTime()), sent));
        }));
    }

    /** Tries until the group answers or rejects. */
    Mono<Reply> insist(JobCommand.Builder command) {
        return send(command)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                        .filter(error -> !(error instanceof RaftException.Rejected))
                        .scheduler(workers.owner()));
    }

    /** As {@link LateOutcomes#keep}. */
    Mono<Void> keep(JobFinish finish) {
        return lateOutcomes.keep(id, finish, insist(JobCommand.newBuilder().setFinish(finish)));
    }

    /** As {@link LateOutcomes#sent}. */
    Mono<Void> lateOutcomeSent() {
        return lateOutcomes.sent(id);
    }

    /** Whether the instance of this broken-off run may be about to send the run's outcome. */
    boolean mayGetLateOutcome(StoredRun run) {
        return !run.getInstance().equals(backend.id()) && lateOutcomes.mayComeFromOthers();
    }

    /** A later reply tells whether the group has gone on to that version. */
    void wantThirdRules() {
        commands.propose(JobCommands.WANT_THIRD_RULES).onErrorComplete().subscribe();
    }

    /** As {@link JobChanges#follow}, and on its thread. */
    Disposable follow(LongConsumer told) {
        return changes.follow(id, told);
    }
}
