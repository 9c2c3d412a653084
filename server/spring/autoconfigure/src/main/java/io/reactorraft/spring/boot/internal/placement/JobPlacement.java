package io.reactorraft.spring.boot.internal.placement;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.jobs.JobList;
import io.reactorraft.spring.boot.internal.leader.JobOffer;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Moves a leadership to another instance if only other instances can run one of its jobs. A job runs only on the holder
 * of its leadership. Instances may have different jobs, for example during a rollout, so without this class a job that
 * the holder lacks would not run.
 *
 * <p>Once a second, this class publishes this instance's jobs on the {@link OfferBoard}, and compares them with the
 * jobs of the other instances. A successor must be able to run all of this instance's jobs under the leadership, and at
 * least one more. A named leadership is left to such an instance whether or not a job is due. The group's leadership
 * moves only when the missing job may be due, because that handover holds up calls and writes. In this class, the empty
 * name means the group's leadership.
 *
 * <p><b>Threads.</b> {@link PlacementLifecycle} subscribes to {@link #run}. Polls begin on Reactor's parallel
 * scheduler, and never overlap. The shutdown and handovers use the volatile fields from other threads.
 */
public final class JobPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(JobPlacement.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The leadership moves up to this long before a firing, so that the firing can begin on time. */
    private static final Duration LEAD_TIME = Duration.ofSeconds(5);

    /**
     * The group's list of jobs is read only once in this many polls, because the list may be long and a leader may lack
     * a nightly job all day. These polls together must take less than {@link #LEAD_TIME}.
     */
    private static final int POLLS_BETWEEN_LISTS = 4;

    /** A handover that has not ended after this time is logged as a warning. */
    private static final Duration SILENT_WAIT = Duration.ofSeconds(30);

    /** The longest time for which a shutdown waits for the removal of this instance's offer. */
    private static final Duration WITHDRAW_TIMEOUT = Duration.ofMillis(500);

    /** The pause before a failed handover is tried again. Each attempt holds up calls and writes. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private final OfferBoard board;
    private final LeaderGuards guards;
    private final LeaderMoves moves;

    /** The jobs for which a warning was logged, each with whether the job was due at that time. */
    private final Map<String, Boolean> warnedOf = new HashMap<>();

    /** The jobs that only other instances could run at the last poll, under the leaderships of this instance. */
    private Set<String> lackedBefore = Set.of();

    /** Counts failed handovers, so that each new attempt chooses the next successor in the list. */
    private final AtomicInteger failures = new AtomicInteger();

    /** The handover that waits or runs, including the pause after a failure. It is disposed if there is none. */
    private volatile Disposable handover = Disposables.disposed();

    /** Whether a rejection by the group was logged. Only the first rejection is logged. */
    private boolean wasRefused;

    /** The number of polls in a row that found a job missing which was also missing at the poll before. */
    private int pollsWithMissingJobs;

    /** Whether this instance has ever had a job to offer, and so may have an entry to remove at the shutdown. */
    private volatile boolean hasOffered;

    /** The view of the last poll, by which the successor of a handover for a priority is judged. */
    private volatile OfferBoard.View latest = new OfferBoard.View(Map.of(), Set.of());

    public JobPlacement(Coordination coordination, Instance instance, LeaderGuards guards, LeaderMoves moves) {
        this.board = new OfferBoard(coordination, instance);
        this.guards = guards;
        this.moves = moves;
    }

    /** Polls until the subscription is cancelled, and starts again after any error. */
    public Mono<Void> run() {
        guards.judgeSuccessorsBy(
                successor -> board.offers(latest, guards.offer()).canRunAll(successor, ""));
        guards.atClose(Mono.defer(() -> {
                    handover.dispose();
                    return hasOffered ? board.withdraw().timeout(WITHDRAW_TIMEOUT) : Mono.empty();
                })
                .onErrorComplete());
        Flux<Void> polls = Flux.interval(POLL_INTERVAL)
                .withLatestFrom(board.views(), (tick, view) -> view)
                .onBackpressureDrop()
                .concatMap(view -> poll(view).onErrorResume(this::failed), 0);
        return Mono.when(polls, Mono.defer(moves::assist))
                .doOnError(failed -> LOG.debug("The jobs of other instances cannot be read", failed))
                .delaySubscription(POLL_INTERVAL)
                .retry();
    }

    /**
     * Ignores the error, since the next poll tries again. A group that does not answer is not logged here, because the
     * health status and the alert report it.
     */
    private Mono<Void> failed(Throwable error) {
        if (error instanceof RaftException.Rejected && !wasRefused) {
            wasRefused = true;
            LOG.warn("This instance cannot tell the others which jobs it has: {}", error.getMessage());
        }
        return Mono.empty();
    }

    /**
     * Publishes this instance's offer, and reacts to the jobs that only other instances can run. The leader also
     * removes the offers of instances that are gone.
     */
    private Mono<Void> poll(OfferBoard.View view) {
        latest = view;
        JobOffer own = guards.offer();
        if (!own.equals(JobOffer.NONE)) {
            hasOffered = true;
        }
        Mono<Void> posted = board.post(view, own).onErrorResume(this::failed);
        if (guards.isClosed()) {
            handover.dispose();
            return posted;
        }
        Offers offers = board.offers(view, own);
        Map<String, Set<String>> lacking = offers.lacking();
        guards.outrank(lacking.entrySet().stream()
                .filter(each ->
                        !offers.successors(each.getKey(), each.getValue()).isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        lacking.keySet().removeIf(name -> !guards.holds(name));
        // A waiting handover is needless once this instance has the jobs, or has lost the group's leadership.
        if (!lacking.containsKey("")) {
            handover.dispose();
        }
        // A job must be missing at two polls in a row: instances that start together are ready a moment apart.
        Set<String> before = lackedBefore;
        lackedBefore = lacking.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        warnedOf.keySet().retainAll(lackedBefore);
        pollsWithMissingJobs = Collections.disjoint(before, lackedBefore) ? 0 : pollsWithMissingJobs + 1;
        Mono<Void> placed = pollsWithMissingJobs % POLLS_BETWEEN_LISTS != 1
                ? Mono.empty()
                : JobList.of(board.coordination().admin())
                        .doOnNext(jobs -> lacking.forEach((name, ids) -> place(name, ids, offers, jobs)))
                        .then();
        return posted.then(placed).then(guards.holds("") ? board.sweep(view) : Mono.empty());
    }

    /**
     * Handles one leadership under which this instance lacks jobs. Warns if no instance can take over. Only the group's
     * leadership is handed over here: a named leadership moves through {@code LeaderGuards.outrank}.
     */
    private void place(String name, Set<String> lacking, Offers offers, JobList jobs) {
        Set<String> due = lacking.stream()
                .filter(id -> mayBeDue(jobs.byId().get(id)))
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> successors = offers.successors(name, due).stream()
                .filter(successor -> !name.isEmpty() || moves.canLead(successor))
                .toList();
        if (successors.isEmpty()) {
            due.forEach(id -> warn(name, id, jobs.byId().get(id)));
        }
        if (name.isEmpty() && successors.isEmpty()) {
            handover.dispose();
        } else if (name.isEmpty() && handover.isDisposed()) {
            handOver(
                    successors.get(failures.get() % successors.size()),
                    due.iterator().next());
        }
    }

    /**
     * Returns whether the job may need an owner soon. In two cases the group cannot know, so the job counts as due: the
     * group does not remember the job, or the last run has not succeeded and may be repeated.
     */
    private static boolean mayBeDue(@Nullable JobStatus job) {
        if (job == null || isDue(job)) {
            return true;
        }
        JobStatus.Run last = job.lastRun();
        return !job.paused() && last != null && last.outcome() != JobStatus.Outcome.SUCCEEDED;
    }

    private static boolean isDue(JobStatus job) {
        Instant next = job.nextFiring();
        return job.runRequested()
                || (!job.paused() && next != null && next.isBefore(Instant.now().plus(LEAD_TIME)));
    }

    /** Warns once that the job has no owner, and again whenever the job becomes due or stops being due. */
    private void warn(String name, String id, @Nullable JobStatus job) {
        boolean isDue = job != null && isDue(job);
        if (!Objects.equals(warnedOf.put(id, isDue), isDue)) {
            LOG.warn(
                    "The job '{}' {}. This instance has {} and cannot run the job, and no instance that could take"
                            + " over can run both the job and this instance's jobs. Give the job a leadership of its own: @LeaderOnly(\"{}\")",
                    id,
                    isDue ? "is due, and does not run" : "has no owner",
                    name.isEmpty() ? "the group's leadership" : "the leadership '" + name + "'",
                    id);
        }
    }

    /** Hands the group's leadership over at a moment when that breaks off no {@code @LeaderOnly} call. */
    private void handOver(String successor, String job) {
        Mono<Void> move = Mono.defer(() -> {
            LOG.info("This instance hands the leadership to {}, which can run the job '{}'", successor, job);
            return moves.handTo(successor);
        });
        Mono<Void> warning = Mono.delay(SILENT_WAIT)
                .doOnNext(late -> LOG.warn(
                        "The job '{}' waits for the leadership, which goes to {} once the runners and @LeaderOnly calls of this instance have ended",
                        job,
                        successor))
                .then(Mono.never());
        handover = guards.betweenGroupCalls(move)
                .or(warning)
                .onErrorResume(error -> {
                    failures.incrementAndGet();
                    LOG.warn(
                            "The job '{}' has no owner, and {} has not taken the leadership: {}",
                            job,
                            successor,
                            error.getMessage());
                    return Mono.delay(PAUSE_AFTER_FAILURE).then();
                })
                .subscribe();
    }
}
