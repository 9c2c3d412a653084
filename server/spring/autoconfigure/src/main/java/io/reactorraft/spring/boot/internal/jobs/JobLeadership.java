package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** This instance as a candidate for one leadership with a name. */
public final class JobLeadership implements NamedLeaderships.Candidate {
    private static final Logger LOG = LoggerFactory.getLogger(JobLeadership.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    private final String name;
    private final Election election;
    private final Supplier<String> instance;
    private final Consumer<Boolean> told;
    private final Sinks.Empty<Void> hasLed = Sinks.empty();
    private final Disposable.Swap standing = Disposables.swap();
    private volatile @Nullable Term term;

    /** The leadership from a grant until its loss. {@code over} completes on the thread that loses it, which waits for subscribers. */
    record Term(Grant grant, Sinks.Empty<Void> over) {

        /** The work is cancelled on that thread. Its caller is told elsewhere, since other calls wait for the thread. */
        Flux<Object> guard(Flux<Object> work) {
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
    public JobLeadership(String name, Election election, Supplier<String> instance, Consumer<Boolean> told) {
        this.told = told;
        this.name = name;
        this.election = election;
        this.instance = instance;
    }

    @Override
    public void stand() {
        standing.update(election.whileLeader(this::lead)
                .retryWhen(Retry.backoff(Long.MAX_VALUE, FIRST_PAUSE)
                        .maxBackoff(LONGEST_PAUSE)
                        .doBeforeRetry(retry -> LOG.warn(
                                "This instance cannot campaign for the leadership '{}', and tries again: {}",
                                name,
                                retry.failure().getMessage())))
                .subscribe());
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
        standing.update(null);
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
