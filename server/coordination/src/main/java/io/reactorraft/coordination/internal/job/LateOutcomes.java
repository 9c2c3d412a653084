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
 * The outcomes that this process could not record while their runs held the lock. An outcome outlasts the session, the membership and the
 * subscription to its job, and is sent until a group answers. Thread-safe.
 */
final class LateOutcomes {
    /** Jobs for which an outcome is kept, one for each. Beyond that, the oldest outcome is given up. */
    static final int MAX_KEPT = Limits.MAX_JOBS;

    /** How often a group may refuse an outcome for lack of version 4. That takes two minutes, in which a dead member is removed. */
    static final int MAX_REFUSALS = 30;

    /** The job waits for so many refusals, which take 3 s. If the version has not risen by then, a member is old or away. */
    static final int REFUSALS_OF_A_WAITING_JOB = 6;

    /** After a trouble that has cost this process its session, other processes get so long to come back with their outcomes. */
    static final Duration HEAD_START = Duration.ofSeconds(3);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(LateOutcomes.class);

    private final LockOwner owner;
    private final Workers workers;
    private final Mono<Void> ended;
    private final int maxKept;
    private final Map<String, Kept> byJob = new LinkedHashMap<>(); // the oldest first

    /** @param sent completes when the job need not wait any longer */
    private record Kept(String job, Disposable.Swap tries, Sinks.Empty<Void> sent) {
        void giveUp() {
            tries.dispose();
            sent.tryEmitEmpty();
        }
    }

    /** @param ended completes when the node or the client has ended */
    LateOutcomes(LockOwner owner, Workers workers, Mono<Void> ended, int maxKept) {
        this.owner = owner;
        this.workers = workers;
        this.ended = ended;
        this.maxKept = maxKept;
    }

    /**
     * Begins to send the outcome at once.
     *
     * @param send sends the outcome at each subscription, until the group answers
     * @return as {@link #sent}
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

    /** Answers the outcome that has made room. */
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

    /** Completes once the job may go on. If it went on before, it would claim a later run, and the outcome would not count. */
    synchronized Mono<Void> sent(String job) {
        Kept kept = byJob.get(job);
        return kept == null ? Mono.empty() : kept.sent.asMono();
    }

    /** The same for all outcomes that are kept at the subscription. */
    Mono<Void> allSent() {
        return Mono.defer(() -> Mono.when(all()));
    }

    private synchronized List<Mono<Void>> all() {
        return byJob.values().stream().map(kept -> kept.sent.asMono()).toList();
    }

    /** An outage or a new group costs all processes their sessions, and they come back a moment apart. */
    boolean mayComeFromOthers() {
        return owner.isBackForLessThan(HEAD_START);
    }
}
