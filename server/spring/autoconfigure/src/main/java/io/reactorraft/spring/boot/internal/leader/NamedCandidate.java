package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.backend.Candidate;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Campaigns for one named leadership through the coordination's {@link Election}. It knows whether this instance holds
 * the leadership, and cancels the guarded publishers when the leadership is lost.
 *
 * <p>For {@code @LeaderOnly("name")}, {@link CampaignPolicy} decides whether to campaign, and this class carries the
 * decision out. The roles of Spring Integration use this class, too. Thread-safe.
 */
public final class NamedCandidate implements NamedLeaderships.Candidate {
    /**
     * How long another instance must have waited before this instance yields to it. All instances ask for a vacant
     * leadership, so a short wait does not show that an instance really wants the leadership.
     */
    private static final Duration CONTEST_DELAY = Duration.ofSeconds(1);

    private final Election election;
    private final Supplier<String> instance;
    private final Consumer<Boolean> onChange;
    private final Sinks.Empty<Void> hasLed = Sinks.empty();
    private final Candidate candidate;
    private final Disposable.Swap watching = Disposables.swap();

    /** Says whether this instance should campaign at present. */
    private volatile BooleanSupplier wants = () -> false;

    /** The latest grant, which may have ended, or null before the first grant. */
    private volatile @Nullable Term term;

    /**
     * The time from one grant of the leadership until its loss. This is not a Raft term.
     *
     * @param over completes at the loss. The thread that handles the loss waits for the subscribers
     */
    public record Term(Grant grant, Sinks.Empty<Void> over) {

        /**
         * Cancels the work at the loss, on the thread that handles the loss. The work's subscriber is completed on
         * another thread, so that it does not delay the cancels of other calls.
         */
        public Flux<Object> guard(Flux<Object> work) {
            return Flux.defer(() -> {
                Disposable.Swap cancelling = Disposables.swap();
                return work.doOnSubscribe(source -> cancelling.update(
                                over.asMono().subscribe(nothing -> {}, impossible -> {}, source::cancel)))
                        .takeUntilOther(over.asMono().publishOn(Schedulers.parallel()))
                        .doFinally(end -> cancelling.dispose());
            });
        }
    }

    /**
     * Creates a candidate that does not campaign yet.
     *
     * @param instance supplies the id of this instance, which changes with each membership
     * @param onChange receives true when this instance begins to lead, and false when it stops leading. It may block
     *     only for false, and the leadership is given back after it has returned
     */
    public NamedCandidate(String name, Election election, Supplier<String> instance, Consumer<Boolean> onChange) {
        this.onChange = onChange;
        this.candidate = new Candidate(name, Flux.defer(() -> election.whileLeader(this::lead)), Schedulers.parallel());
        this.election = election;
        this.instance = instance;
    }

    @Override
    public void stand() {
        want(() -> true);
    }

    @Override
    public void standIfUnwanted(Function<Mono<Void>, Mono<Void>> afterCalls) {
        AtomicBoolean isUnwanted = new AtomicBoolean(isHeld());
        want(isUnwanted::get);
        Function<Boolean, Mono<Void>> set = now -> Mono.fromRunnable(() -> {
            isUnwanted.set(now);
            applyWish();
        });
        Mono<Void> giveWay = OwnThreads.after(Mono.empty().hide()).then(set.apply(false));
        Flux<Void> untilWanted = Flux.defer(election::contested)
                .switchMap(
                        waits -> waits ? Mono.delay(CONTEST_DELAY).then(afterCalls.apply(giveWay)) : set.apply(true));
        // Campaign while the leadership is vacant. Keep it until another instance waits, and never wait for it.
        watching.update(election.leader()
                .switchMap(leader -> leader.isEmpty()
                        ? set.apply(true)
                        : leader.get().equals(instance.get()) ? untilWanted : giveWay)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, CONTEST_DELAY))
                .subscribe());
    }

    private void want(BooleanSupplier wish) {
        watching.update(null);
        wants = wish;
        applyWish();
    }

    /**
     * Campaigns or withdraws, as is wanted. A withdrawal may block, so no lock orders concurrent callers. Instead, each
     * caller repeats its step until the wish has stayed the same.
     */
    private void applyWish() {
        boolean wanted;
        do {
            wanted = wants.getAsBoolean();
            if (wanted) {
                candidate.stand();
            } else {
                candidate.withdraw();
            }
        } while (wanted != wants.getAsBoolean());
    }

    @Override
    public Mono<Void> hasLed() {
        return hasLed.asMono();
    }

    private Publisher<Void> lead(Grant grant) {
        return Flux.using(() -> begin(grant), begun -> Flux.never(), this::end);
    }

    private Term begin(Grant grant) {
        Term begun = new Term(grant, Sinks.empty());
        term = begun;
        hasLed.tryEmitEmpty();
        onChange.accept(true);
        return begun;
    }

    private void end(Term ended) {
        ended.over.tryEmitEmpty();
        onChange.accept(false);
    }

    @Override
    public void withdraw() {
        want(() -> false);
    }

    @Override
    public Mono<Void> decided() {
        Mono<Void> anotherLeads = election.leader()
                .filter(leader -> leader.isPresent() && !leader.get().equals(instance.get()))
                .next()
                .then();
        return Mono.firstWithSignal(hasLed.asMono(), anotherLeads);
    }

    @Override
    public Flux<Optional<String>> leader() {
        return election.leader();
    }

    @Override
    public boolean isHeld() {
        return current() != null;
    }

    @Override
    public @Nullable UnaryOperator<Flux<Object>> untilLoss() {
        Term now = current();
        // The poll ends a call whose cancel waits behind the slow cancel of another call.
        return now == null
                ? null
                : work -> now.guard(work).takeUntilOther(OwnThreads.afterLoss(() -> !now.equals(current())));
    }

    /**
     * Returns the present term, or null if this instance does not lead. The election also checks the grant by this
     * instance's clock, because a process that was paused may not have been notified of the loss yet.
     */
    private @Nullable Term current() {
        Term last = term;
        return last != null && election.grant().filter(last.grant::equals).isPresent() ? last : null;
    }
}
