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

/** This instance as a candidate for one leadership with a name. */
public final class NamedCandidate implements NamedLeaderships.Candidate {
    /** Instances that find a leadership vacant all ask for it, and so wait for a moment. */
    private static final Duration SERIOUS_WAIT = Duration.ofSeconds(1);

    private final Election election;
    private final Supplier<String> instance;
    private final Consumer<Boolean> told;
    private final Sinks.Empty<Void> hasLed = Sinks.empty();
    private final Candidate candidate;
    private final Disposable.Swap watching = Disposables.swap();
    private volatile BooleanSupplier wants = () -> false;
    private volatile @Nullable Term term;

    /** The leadership from a grant until its loss. {@code over} completes on the thread that loses it, which waits for subscribers. */
    public record Term(Grant grant, Sinks.Empty<Void> over) {

        /** The work is cancelled on that thread. Its caller is told elsewhere, since other calls wait for the thread. */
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
     * Does nothing yet.
     *
     * @param instance the id of this instance, which changes with each membership
     * @param told is given true when this instance begins to lead, and then false when it ceases to; may block only for false,
     *     and the leadership is given back after that
     */
    public NamedCandidate(String name, Election election, Supplier<String> instance, Consumer<Boolean> told) {
        this.told = told;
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
            follow();
        });
        Mono<Void> giveWay = OwnThreads.after(Mono.empty().hide()).then(set.apply(false));
        Flux<Void> untilWanted = Flux.defer(election::contested)
                .switchMap(waits -> waits ? Mono.delay(SERIOUS_WAIT).then(afterCalls.apply(giveWay)) : set.apply(true));
        watching.update(election.leader()
                .switchMap(leader -> leader.isEmpty()
                        ? set.apply(true)
                        : leader.get().equals(instance.get()) ? untilWanted : giveWay)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, SERIOUS_WAIT))
                .subscribe());
    }

    private void want(BooleanSupplier wish) {
        watching.update(null);
        wants = wish;
        follow();
    }

    /** A withdrawal may block, so no lock orders the callers. The last of them sees the last wish. */
    private void follow() {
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
        told.accept(true);
        return begun;
    }

    private void end(Term ended) {
        ended.over.tryEmitEmpty();
        told.accept(false);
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
        // The second watch is for a call whose cancel waits behind the slow cancel of another call.
        return now == null
                ? null
                : work -> now.guard(work).takeUntilOther(OwnThreads.afterLoss(() -> !now.equals(current())));
    }

    /** By this instance's own clock, too: a process that stood still may not know yet that its time is over. */
    private @Nullable Term current() {
        Term last = term;
        return last != null && election.grant().filter(last.grant::equals).isPresent() ? last : null;
    }
}
