package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.test.publisher.PublisherProbe;
import reactor.test.publisher.TestPublisher;

class LockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestCoordination group = new TestCoordination();
    private final Coordination one = group.join("one");
    private final Coordination other = group.join("other");

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void aLockHasOneHolderAtATimeAndItsFencingTokensRise() {
        AtomicInteger holders = new AtomicInteger();
        List<Long> fences = Collections.synchronizedList(new ArrayList<>());
        Mono<Void> work = Mono.delay(Duration.ofMillis(1))
                .doFirst(() -> assertThat(holders.incrementAndGet()).isEqualTo(1))
                .then(Mono.fromRunnable(holders::decrementAndGet));

        StepVerifier.create(Flux.range(0, 40)
                        .flatMap(turn -> (turn % 2 == 0 ? one : other)
                                .lock("stock")
                                .hold(grant -> {
                                    fences.add(grant.fence());
                                    return work.thenReturn(grant.name());
                                })))
                .expectNextCount(40)
                .expectComplete()
                .verify(PATIENCE);

        assertThat(fences).hasSize(40).isSorted().doesNotHaveDuplicates();
        assertThat(group.<Integer>look(state -> state.names(Kind.LOCK).requests()))
                .isZero();
    }

    @Test
    void othersWaitUntilTheWorkIsDone() {
        Sinks.One<String> sale = Sinks.one();
        CompletableFuture<String> first = one.lock("stock").hold(sale.asMono()).toFuture();
        await(state -> state.names(Kind.LOCK).requests() == 1);
        CompletableFuture<String> second =
                other.lock("stock").hold(Mono.just("second")).toFuture();
        await(state -> state.names(Kind.LOCK).requests() == 2);
        assertThat(second).isNotDone();

        sale.tryEmitValue("first");

        assertThat(first.join()).isEqualTo("first");
        assertThat(second.join()).isEqualTo("second");
    }

    @Test
    void aCallerMayWaitForSoLong() {
        CompletableFuture<Object> held =
                one.lock("stock").holdUntilCancelled(_ -> Mono.never()).toFuture();
        await(state -> state.names(Kind.LOCK).requests() == 1);

        StepVerifier.create(other.lock("stock").within(Duration.ofMillis(20)).hold(Mono.just("late")))
                .expectErrorSatisfies(
                        late -> assertThat(late)
                                .isInstanceOf(TimeoutException.class)
                                .hasMessage(
                                        "the lock 'stock' was not acquired within PT0.02S: as far as this instance knows, 'one' holds it"))
                .verify(PATIENCE);
        StepVerifier.create(other.lock("stock").within(Duration.ZERO).hold(Mono.just("late")))
                .expectErrorSatisfies(late -> assertThat(late)
                        .isInstanceOf(TimeoutException.class)
                        .hasMessage("the lock 'stock' is not free: as far as this instance knows, 'one' holds it"))
                .verify(PATIENCE);
        await(state -> state.names(Kind.LOCK).requests() == 1);

        held.cancel(true);
    }

    @Test
    void workThatHasBegunKeepsTheLockAfterItsCallerHasCancelled() {
        TestPublisher<String> sale = TestPublisher.create();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Disposable caller = one.lock("stock")
                .hold(sale.mono().doOnRequest(_ -> begun.complete(null)))
                .subscribe();
        assertThat(begun).succeedsWithin(PATIENCE);

        caller.dispose();

        StepVerifier.create(other.lock("stock").within(Duration.ZERO).hold(Mono.just("early")))
                .expectError(TimeoutException.class)
                .verify(PATIENCE);
        sale.assertNotCancelled();
        sale.error(new IllegalStateException("nobody listens"));
        StepVerifier.create(other.lock("stock").hold(Mono.just("next")))
                .expectNext("next")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void anOuterLockIsKeptUntilTheWorkOfAnInnerOneHasEnded() {
        Sinks.Empty<Void> transfer = Sinks.empty();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Mono<Void> inner = one.lock("to").hold(transfer.asMono().doOnRequest(_ -> begun.complete(null)));
        Disposable caller = one.lock("from").holdUntilCancelled(_ -> inner).subscribe();
        assertThat(begun).succeedsWithin(PATIENCE);

        caller.dispose();

        StepVerifier.create(other.lock("from").within(Duration.ofMillis(20)).hold(Mono.just("early")))
                .expectError(TimeoutException.class)
                .verify(PATIENCE);
        transfer.tryEmitEmpty();
        await(state -> state.names(Kind.LOCK).requests() == 0);
    }

    @Test
    void aCallerThatCancelsItsWaitNeverBeginsItsWork() {
        Disposable holder =
                one.lock("stock").holdUntilCancelled(_ -> Mono.never()).subscribe();
        await(state -> state.names(Kind.LOCK).requests() == 1);
        PublisherProbe<Void> work = PublisherProbe.empty();
        Disposable waiter = other.lock("stock").hold(work.mono()).subscribe();
        await(state -> state.names(Kind.LOCK).requests() == 2);

        waiter.dispose();
        await(state -> state.names(Kind.LOCK).requests() == 1);
        holder.dispose();

        await(state -> state.names(Kind.LOCK).requests() == 0);
        work.assertWasNotSubscribed();
    }

    @Test
    void aTimeoutInsideTheWorkFreesTheLock() {
        StepVerifier.create(one.lock("stock").hold(Mono.never().timeout(Duration.ofMillis(1))))
                .expectError(TimeoutException.class)
                .verify(PATIENCE);
        await(state -> state.names(Kind.LOCK).requests() == 0);
    }

    @Test
    void aCancelledCallerLetsGo() {
        for (int i = 0; i < 200; i++) {
            CompletableFuture<Object> held =
                    one.lock("stock").holdUntilCancelled(_ -> Mono.never()).toFuture();
            if (i % 3 == 0) {
                await(state -> state.names(Kind.LOCK).requests() == 1);
            }
            held.cancel(true);
        }
        StepVerifier.create(other.lock("stock").hold(Mono.just("free")))
                .expectNext("free")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void anErrorOfTheWorkLetsGo() {
        StepVerifier.create(one.lock("stock").hold(Mono.error(new IllegalStateException("sold out"))))
                .expectErrorMessage("sold out")
                .verify(PATIENCE);
        StepVerifier.create(other.lock("stock").within(Duration.ZERO).hold(Mono.just("free")))
                .expectNext("free")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void workUnderALockMayNotAskForItAgain() {
        FencedLock stock = one.lock("stock");
        Mono<String> nested = one.lock("stock").hold(Mono.just("never"));

        StepVerifier.create(stock.hold(one.lock("orders").hold(nested)))
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RaftException.Rejected.class)
                        .hasMessageContaining("'stock'")
                        .hasMessageContaining("wait for itself"))
                .verify(PATIENCE);
        StepVerifier.create(stock.hold(one.lock("orders").hold(Mono.just("both"))))
                .expectNext("both")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void anElectionCancelsNothing() {
        Sinks.One<String> sale = Sinks.one();
        CompletableFuture<String> held = one.lock("stock").hold(sale.asMono()).toFuture();
        await(state -> state.names(Kind.LOCK).requests() == 1);

        group.raft().loseLeadership();
        CompletableFuture<String> second =
                other.lock("stock").hold(Mono.just("second")).toFuture();
        group.raft().moveLeadershipTo("n2");
        await(state -> state.names(Kind.LOCK).requests() == 2);
        sale.tryEmitValue("sold");

        assertThat(held.join()).isEqualTo("sold");
        assertThat(second.join()).isEqualTo("second");
    }

    @Test
    void theEndOfTheNodeEndsTheWork() {
        Sinks.Empty<Void> cancelled = Sinks.empty();
        Sinks.Empty<Void> begun = Sinks.empty();
        Mono<Object> work = Mono.never().doOnCancel(cancelled::tryEmitEmpty).doFirst(begun::tryEmitEmpty);
        CompletableFuture<Object> held = one.lock("stock").hold(work).toFuture();
        begun.asMono().block(PATIENCE);

        group.node().stop().block(PATIENCE);

        StepVerifier.create(cancelled.asMono()).expectComplete().verify(PATIENCE);
        assertThat(held)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
        StepVerifier.create(one.lock("stock").hold(Mono.just("late")))
                .expectError(RaftException.Stopped.class)
                .verify(PATIENCE);
    }

    private void await(Predicate<CoordinationState> reached) {
        group.await(reached);
    }
}
