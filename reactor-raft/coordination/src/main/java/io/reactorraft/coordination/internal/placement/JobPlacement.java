package io.reactorraft.coordination.internal.placement;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.placement.JobOffer.Item;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Moves a leadership to another instance if only other instances can run one of its jobs. A job runs only on the holder
 * of its leadership. Instances may have different jobs, for example during a rollout, so without this class a job that
 * the holder is missing would not run.
 *
 * <p>Once a second, this class publishes this instance's jobs on the {@link OfferBoard}, and compares them with the
 * jobs of the other instances. A successor must be able to run all of this instance's jobs under the leadership, and at
 * least one more. A named leadership is left to such an instance whether or not a job is due: its jobs stop being
 * {@link #fit}, and {@code JobBalancer} releases it. The group's leadership moves only when the missing job may be due,
 * because that handover holds up calls and writes. In this class, the empty name means the group's leadership.
 *
 * <p>This class uses only the API of {@link Coordination}, because an application may supply its own implementation.
 * Any thread may call the public methods. Polls never overlap.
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

    private final Predicate<String> holds;
    private final UnaryOperator<Mono<Void>> betweenCalls;
    private final Supplier<Scheduler> timer;

    /** The jobs that this instance can run, with one key for each subscription to {@link #offering}. */
    private final Map<Object, Item> runnable = new ConcurrentHashMap<>();

    /** The leaderships under which another instance can run all jobs of this instance, and at least one more. */
    private final Sinks.Many<Set<String>> outranked = Sinks.many().replay().latestOrDefault(Set.of());

    /** The jobs for which a warning was logged, each with whether the job was due at that time. */
    private final Map<String, Boolean> warnedOf = new HashMap<>();

    /** The jobs that only other instances could run at the last poll, under the leaderships of this instance. */
    private Set<String> missingBefore = Set.of();

    /** Counts failed handovers, so that each new attempt chooses the next successor in the list. */
    private final AtomicInteger failures = new AtomicInteger();

    /** The handover that waits or runs, including the pause after a failure. It is disposed if there is none. */
    private volatile Disposable handover = Disposables.disposed();

    /** Whether a rejection by the group was logged. Only the first rejection is logged. */
    private boolean wasRefused;

    /** The number of polls in a row that found a job missing which was also missing at the poll before. */
    private int pollsWithMissingJobs;

    /** Removes this instance's entry from the board. It is empty until this instance has had a job to offer. */
    private volatile Mono<Void> withdrawal = Mono.empty();

    /** Returns the offer of an instance as of the last poll. Until {@link #run}, all instances count as alike. */
    private volatile Function<String, JobOffer> offerOf = instance -> offer();

    private volatile boolean isClosed;

    /**
     * Creates a placement that only collects this instance's jobs until {@link #run} is called.
     *
     * @param holds tests whether this instance holds the leadership with a given name
     * @param betweenCalls delays a handover of the group's leadership until no call runs under that leadership
     * @param timer is asked at each use, since the application may still replace Reactor's schedulers
     */
    public JobPlacement(Predicate<String> holds, UnaryOperator<Mono<Void>> betweenCalls, Supplier<Scheduler> timer) {
        this.holds = holds;
        this.betweenCalls = betweenCalls;
        this.timer = timer;
    }

    /** Includes the job in this instance's offer for as long as the result is subscribed to. */
    public Mono<Void> offering(String leadership, String id) {
        Item job = new Item(leadership, id);
        return Mono.using(
                Object::new, key -> Mono.<Void>never().doFirst(() -> runnable.put(key, job)), runnable::remove);
    }

    private JobOffer offer() {
        return isClosed ? JobOffer.NONE : JobOffer.of(runnable.values().stream());
    }

    /** Emits false while this instance must yield the named leadership, and true otherwise: now, and at each change. */
    public Flux<Boolean> fit(String leadership) {
        return outranked.asFlux().map(names -> !names.contains(leadership)).distinctUntilChanged();
    }

    /** Returns whether the instance can run all of this instance's jobs that need the group's leadership. */
    public boolean canTakeOver(String instance) {
        return offerOf.apply(instance).covers(offer(), "");
    }

    /**
     * Stops offering jobs. The result aborts a handover, removes this instance's offer, and never fails. Close the leaderships before
     * you subscribe, because the end of a handover lets calls start again.
     */
    public Mono<Void> close() {
        isClosed = true;
        return withdrawal.doFirst(() -> handover.dispose()).onErrorComplete();
    }

    /** Polls until the subscription is cancelled, and starts again after any error. */
    public Mono<Void> run(Coordination coordination, Supplier<String> self, LeaderMoves moves) {
        offerOf = instance -> JobOffer.NONE;
        Mono<JobList> jobs = Mono.defer(() -> JobList.of(coordination.admin()));
        Flux<Void> polls = Flux.interval(POLL_INTERVAL, timer.get())
                .withLatestFrom(Flux.defer(() -> OfferBoard.follow(coordination)), (tick, board) -> board)
                .onBackpressureDrop()
                .concatMap(board -> poll(board, self, jobs, moves).onErrorResume(this::failed), 0);
        return Mono.when(polls, moves.assist())
                .doOnError(failed -> LOG.debug("The jobs of other instances cannot be read", failed))
                .delaySubscription(POLL_INTERVAL, timer.get())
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
    private Mono<Void> poll(OfferBoard board, Supplier<String> ownId, Mono<JobList> jobs, LeaderMoves moves) {
        String self = ownId.get();
        offerOf = board::of;
        JobOffer own = offer();
        if (!own.equals(JobOffer.NONE)) {
            withdrawal = Mono.defer(() -> board.map().remove(ownId.get()).timeout(WITHDRAW_TIMEOUT, timer.get()));
        }
        Mono<Void> posted = board.post(self, own).onErrorResume(this::failed);
        if (isClosed) {
            handover.dispose();
            return posted;
        }
        Map<String, Set<Item>> missing = board.missing(self, own);
        outranked.tryEmitNext(missing.entrySet().stream()
                .filter(each -> !board.successors(self, own, each.getKey(), each.getValue())
                        .isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        missing.keySet().removeIf(holds.negate());
        // A waiting handover is needless once this instance has the jobs, or has lost the group's leadership.
        if (!missing.containsKey("")) {
            handover.dispose();
        }
        // A job must be missing at two polls in a row: instances that start together are ready a moment apart.
        Set<String> before = missingBefore;
        missingBefore =
                missing.values().stream().flatMap(Set::stream).map(Item::id).collect(Collectors.toSet());
        warnedOf.keySet().retainAll(missingBefore);
        pollsWithMissingJobs = Collections.disjoint(before, missingBefore) ? 0 : pollsWithMissingJobs + 1;
        Mono<JobList> listed = pollsWithMissingJobs % POLLS_BETWEEN_LISTS == 1 ? jobs : Mono.empty();
        return posted.then(listed)
                .doOnNext(list -> missing.forEach((name, items) -> {
                    Set<Item> due = new TreeSet<>(Comparator.comparing(Item::id));
                    items.stream()
                            .filter(job -> mayBeDue(list.byId().get(job.id())))
                            .forEach(due::add);
                    place(name, due, board.successors(self, own, name, due), list, moves);
                }))
                .then(holds.test("") ? board.sweep() : Mono.empty());
    }

    /**
     * Handles one leadership under which this instance is missing jobs. Warns if no instance can take over. Only the
     * group's leadership is handed over here: a named leadership moves through {@link #fit}.
     */
    private void place(String name, Set<Item> due, List<String> able, JobList jobs, LeaderMoves moves) {
        List<String> successors =
                name.isEmpty() ? able.stream().filter(moves.canLead()).toList() : able;
        if (successors.isEmpty()) {
            due.forEach(job -> warn(name, job.id(), jobs.byId().get(job.id())));
        }
        if (name.isEmpty() && successors.isEmpty()) {
            handover.dispose();
        } else if (name.isEmpty() && handover.isDisposed()) {
            String successor = successors.get(failures.get() % successors.size());
            handOver(successor, due.iterator().next().id(), moves);
        }
    }

    /**
     * Returns whether the job may need an owner soon. In two cases the group cannot know, so the job counts as due: the
     * group does not remember the job, or the last run has not succeeded and may be repeated.
     */
    private boolean mayBeDue(@Nullable JobStatus job) {
        if (job == null || isDue(job)) {
            return true;
        }
        JobStatus.Run last = job.lastRun();
        return !job.paused() && last != null && last.outcome() != JobStatus.Outcome.SUCCEEDED;
    }

    private boolean isDue(JobStatus job) {
        Instant next = job.nextFiring();
        Instant soon =
                Instant.ofEpochMilli(timer.get().now(TimeUnit.MILLISECONDS)).plus(LEAD_TIME);
        return job.runRequested() || (!job.paused() && next != null && next.isBefore(soon));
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

    /** Hands the group's leadership over at a moment when that interrupts no {@code @LeaderOnly} call. */
    private void handOver(String successor, String job, LeaderMoves moves) {
        Mono<Void> move = Mono.defer(() -> {
            LOG.info("This instance hands the leadership to {}, which can run the job '{}'", successor, job);
            return moves.handTo().apply(successor);
        });
        Mono<Void> warning = Mono.delay(SILENT_WAIT, timer.get())
                .doOnNext(late -> LOG.warn(
                        "The job '{}' waits for the leadership, which goes to {} once the runners and @LeaderOnly calls of this instance have ended",
                        job,
                        successor))
                .then(Mono.never());
        handover = betweenCalls
                .apply(move)
                .or(warning)
                .onErrorResume(error -> {
                    failures.incrementAndGet();
                    LOG.warn(
                            "The job '{}' has no owner, and {} has not taken the leadership: {}",
                            job,
                            successor,
                            error.getMessage());
                    return Mono.delay(PAUSE_AFTER_FAILURE, timer.get()).then();
                })
                .subscribe();
    }
}
