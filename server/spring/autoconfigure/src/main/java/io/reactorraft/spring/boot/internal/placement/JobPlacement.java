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
 * Looks once a second whether this instance has a leadership under which only others can run a job. It leaves a named leadership to an
 * instance that can run more. It hands the group's leadership to such an instance once the job is due.
 */
public final class JobPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(JobPlacement.class);
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** The leadership moves so long before a firing, which then begins on time. */
    private static final Duration LEAD_TIME = Duration.ofSeconds(5);

    /** A leader may lack a nightly job all day, and the list of jobs may be long. Less than the lead time. */
    private static final int LOOKS_BETWEEN_LISTS = 4;

    private static final Duration SILENT_WAIT = Duration.ofSeconds(30);
    private static final Duration MAX_FAREWELL = Duration.ofMillis(500);

    /** A handover holds up calls and writes. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private final OfferBoard board;
    private final LeaderGuards guards;
    private final LeaderMoves moves;

    // One look at a time uses these.
    private final Map<String, Boolean> warnedOf = new HashMap<>(); // whether the job was due

    private Set<String> lackedBefore = Set.of();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile Disposable handover = Disposables.disposed();
    private boolean wasRefused;
    private int looksInLack;
    private volatile boolean hasOffered;
    private volatile OfferBoard.View latest = new OfferBoard.View(Map.of(), Set.of());

    public JobPlacement(Coordination coordination, Instance instance, LeaderGuards guards, LeaderMoves moves) {
        this.board = new OfferBoard(coordination, instance);
        this.guards = guards;
        this.moves = moves;
    }

    /** Works until it is cancelled. */
    public Mono<Void> run() {
        guards.judgeSuccessorsBy(heir -> board.offers(latest, guards.offer()).canRunAll(heir, ""));
        guards.atClose(Mono.defer(() -> {
                    handover.dispose();
                    return hasOffered ? board.withdraw().timeout(MAX_FAREWELL) : Mono.empty();
                })
                .onErrorComplete());
        Flux<Void> looks = Flux.interval(LOOK)
                .withLatestFrom(board.views(), (tick, view) -> view)
                .onBackpressureDrop()
                .concatMap(view -> look(view).onErrorResume(this::failed), 0);
        return Mono.when(looks, Mono.defer(moves::assist))
                .doOnError(failed -> LOG.debug("The jobs of other instances cannot be read", failed))
                .delaySubscription(LOOK)
                .retry();
    }

    /** Health and the alert tell of a group that does not answer. */
    private Mono<Void> failed(Throwable error) {
        if (error instanceof RaftException.Rejected && !wasRefused) {
            wasRefused = true;
            LOG.warn("This instance cannot tell the others which jobs it has: {}", error.getMessage());
        }
        return Mono.empty();
    }

    private Mono<Void> look(OfferBoard.View view) {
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
                .filter(each -> !offers.heirs(each.getKey(), each.getValue()).isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        lacking.keySet().removeIf(name -> !guards.holds(name));
        if (!lacking.containsKey("")) {
            handover.dispose();
        }
        Set<String> before = lackedBefore; // instances that start together are ready a moment apart
        lackedBefore = lacking.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        warnedOf.keySet().retainAll(lackedBefore);
        looksInLack = Collections.disjoint(before, lackedBefore) ? 0 : looksInLack + 1;
        Mono<Void> placed = looksInLack % LOOKS_BETWEEN_LISTS != 1
                ? Mono.empty()
                : JobList.of(board.coordination().admin())
                        .doOnNext(jobs -> lacking.forEach((name, ids) -> place(name, ids, offers, jobs)))
                        .then();
        return posted.then(placed).then(guards.holds("") ? board.sweep(view) : Mono.empty());
    }

    private void place(String name, Set<String> lacking, Offers offers, JobList jobs) {
        Set<String> due = lacking.stream()
                .filter(id -> mayBeDue(jobs.byId().get(id)))
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> heirs = offers.heirs(name, due).stream()
                .filter(heir -> !name.isEmpty() || moves.canLead(heir))
                .toList();
        if (heirs.isEmpty()) {
            due.forEach(id -> warn(name, id, jobs.byId().get(id)));
        }
        if (name.isEmpty() && heirs.isEmpty()) {
            handover.dispose();
        } else if (name.isEmpty() && handover.isDisposed()) {
            handOver(heirs.get(failures.get() % heirs.size()), due.iterator().next());
        }
    }

    /** The group does not know when a job without the memory is due, nor whether a job repeats a run. */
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

    private void handOver(String heir, String job) {
        Mono<Void> move = Mono.defer(() -> {
            LOG.info("This instance hands the leadership to {}, which can run the job '{}'", heir, job);
            return moves.handTo(heir);
        });
        Mono<Void> warning = Mono.delay(SILENT_WAIT)
                .doOnNext(late -> LOG.warn(
                        "The job '{}' waits for the leadership, which goes to {} once the runners and @LeaderOnly calls of this instance have ended",
                        job,
                        heir))
                .then(Mono.never());
        handover = guards.betweenGroupCalls(move)
                .or(warning)
                .onErrorResume(error -> {
                    failures.incrementAndGet();
                    LOG.warn(
                            "The job '{}' has no owner, and {} has not taken the leadership: {}",
                            job,
                            heir,
                            error.getMessage());
                    return Mono.delay(PAUSE_AFTER_FAILURE).then();
                })
                .subscribe();
    }
}
