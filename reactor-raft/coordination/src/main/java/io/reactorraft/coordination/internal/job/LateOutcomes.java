package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobFinish;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps and resends the outcomes that this process could not record while their runs held the job's lock, as during an
 * outage. The group closes such a run as broken off. Without the late outcome, a failed run would never be retried, and
 * a finished run might be repeated.
 *
 * <p>{@link JobRun} hands the outcomes over. An outcome outlasts the session, the membership and the subscription to
 * its job, and is sent until a group replies. Thread-safe.
 */
final class LateOutcomes {
    /** How many outcomes are kept, at most one for each job. Beyond this limit, the oldest outcome is given up. */
    static final int MAX_KEPT = Limits.MAX_JOBS;

    /**
     * How often a group may refuse an outcome because it lacks version 4 of the rules. These attempts take two minutes,
     * in which a dead member that holds the version back is removed.
     */
    static final int MAX_REFUSALS = 30;

    /**
     * After this many refusals, which take 3 s, the job goes on without waiting for its outcome. If the version has not
     * risen by then, a member does not answer.
     */
    static final int REFUSALS_OF_A_WAITING_JOB = 6;

    /** How long this process waits for the outcomes of other processes, once it is back from a lost session. */
    static final Duration HEAD_START = Duration.ofSeconds(3);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(LateOutcomes.class);

    private final LockOwner owner;
    private final Workers workers;
    private final Mono<Void> ended;
    private final int maxKept;
    private final Map<String, Kept> byJob = new LinkedHashMap<>(); // the oldest first

    /**
     * An outcome that is being sent.
     *
     * @param sent completes when the job need not wait any longer
     */
    private record Kept(String job, Disposable.Swap tries, Sinks.Empty<Void> sent) {
        void giveUp() {
            tries.dispose();
            sent.tryEmitEmpty();
        }
    }

    /**
     * Creates an empty collection of outcomes.
     *
     * @param ended completes when the node or the client has ended, which ends all attempts
     */
    LateOutcomes(LockOwner owner, Workers workers, Mono<Void> ended, int maxKept) {
        this.owner = owner;
        this.workers = workers;
        this.ended = ended;
        this.maxKept = maxKept;
    }

    /**
     * Keeps the outcome, and begins to send it at once.
     *
     * @param send sends the outcome at each subscription, until the group replies
     * @return completes once the job may go on: see {@link #sent}
     */
    Mono<Void> keep(String job, JobFinish finish, Mono<JobLink.Reply> send) {
        Kept kept = new Kept(job, Disposables.swap(), Sinks.empty());
        Kept displaced = add(kept);
        if (displaced != null) {
            displaced.giveUp();
            if (!displaced.job.equals(job)) {
                warn(displaced.job, "this instance keeps the outcomes of " + maxKept + " jobs at most");
            }
        }
        kept.tries.update(Flux.range(0, MAX_REFUSALS)
                .concatMap(refusals -> tryAfter(refusals, kept, send))
                .all(reply -> reply.stillLacks(finish))
                .filter(isRefused -> isRefused)
                .takeUntilOther(ended)
                .doFinally(signal -> remove(kept))
                .subscribe(
                        isRefused -> warn(
                                job,
                                "a late outcome needs version 4 of the coordination, which begins once all members are"
                                        + " upgraded and answer"),
                        rejected -> warn(job, String.valueOf(rejected.getMessage()))));
        return kept.sent.asMono();
    }

    private Mono<JobLink.Reply> tryAfter(int refusals, Kept kept, Mono<JobLink.Reply> send) {
        if (refusals == 0) {
            return send;
        }
        if (refusals == REFUSALS_OF_A_WAITING_JOB) {
            kept.sent.tryEmitEmpty();
        }
        long millis = Math.min(FIRST_PAUSE.toMillis() << (refusals - 1), MAX_PAUSE.toMillis());
        return send.delaySubscription(Duration.ofMillis(millis), workers.owner());
    }

    private static void warn(String job, String why) {
        LOG.warn("The last run of the job '{}' has ended, and the group does not get its outcome: {}", job, why);
    }

    /** Adds an outcome, and returns the outcome that it has displaced, if any. */
    private synchronized @Nullable Kept add(Kept kept) {
        Kept displaced = byJob.remove(kept.job);
        if (byJob.size() >= maxKept) {
            displaced = byJob.remove(byJob.keySet().iterator().next());
        }
        byJob.put(kept.job, kept);
        return displaced;
    }

    private void remove(Kept kept) {
        synchronized (this) {
            byJob.remove(kept.job, kept);
        }
        kept.sent.tryEmitEmpty();
    }

    /**
     * Completes once the job may go on. If the job went on earlier, it could claim a later run, and the kept outcome
     * would not count.
     */
    synchronized Mono<Void> sent(String job) {
        Kept kept = byJob.get(job);
        return kept == null ? Mono.empty() : kept.sent.asMono();
    }

    /** Completes once all jobs may go on that have a kept outcome at the time of the subscription. */
    Mono<Void> allSent() {
        return Mono.defer(() -> Mono.when(all()));
    }

    private synchronized List<Mono<Void>> all() {
        return byJob.values().stream().map(kept -> kept.sent.asMono()).toList();
    }

    /**
     * Returns whether other processes may be about to send outcomes. An outage or a new group ends the sessions of all
     * processes, and the processes come back a moment apart.
     */
    boolean mayComeFromOthers() {
        return owner.isBackForLessThan(HEAD_START);
    }
}
