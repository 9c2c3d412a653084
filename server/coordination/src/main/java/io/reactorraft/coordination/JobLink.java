package io.reactorraft.coordination;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The way from one job of this process to the group's memory of it. Thread-safe. */
final class JobLink {
    /** Between tries while the group does not answer. */
    static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final String id;
    private final Backend backend;
    private final Workers workers;

    /** The answer to a command, and when it came. */
    record Reply(Result result, JobClock clock) {

        boolean isDone() {
            return result.getOutcome() == Result.Outcome.DONE;
        }

        /** Whether all members know jobs. If not, the reply says nothing else. */
        boolean hasMemory() {
            return result.hasJob();
        }

        /** Null: the group knows no such job. */
        @Nullable
        StoredJob job() {
            return result.getJob().hasJob() ? result.getJob().getJob() : null;
        }
    }

    JobLink(String id, Backend backend, Workers workers) {
        this.id = id;
        this.backend = backend;
        this.workers = workers;
    }

    String id() {
        return id;
    }

    /** Tries once. */
    Mono<Reply> send(JobCommand.Builder command) {
        return backend.ready()
                .then(Mono.defer(() -> backend.propose(
                        Commands.job(command.setId(id).setInstance(backend.id()).build()))))
                .map(result ->
                        new Reply(result, JobClock.told(workers, result.getJob().getTime())));
    }

    /** Tries until the group answers or rejects. */
    Mono<Reply> insist(JobCommand.Builder command) {
        return send(command)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                        .filter(error -> !(error instanceof RaftException.Rejected))
                        .scheduler(workers.owner()));
    }

    /** The revision of the job, now and after changes that its owner did not make; 0: the group knows no such job. */
    Flux<Long> revisions() {
        return backend.follow(Query.newBuilder().setJob(id).build()).map(Answer::getJobRevision);
    }
}
