package io.reactorraft.coordination.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.publisher.PublisherProbe;
import reactor.test.scheduler.VirtualTimeScheduler;
import reactor.util.context.Context;

class HeldLeadershipTest {
    private static final Leadership LEADING = new Leadership("default", 1, Role.LEADER, "n1");

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final LeaderThreads threads = new LeaderThreads(time, () -> time, time);
    private final HeldLeadership calls =
            new HeldLeadership(new RaftTerms(() -> true, () -> LEADING, Flux.never(), threads), threads, Mono.empty());

    private CompletableFuture<Void> stream() {
        return Objects.requireNonNull(calls.beginPublisher(Context.empty(), true, Flux::never))
                .then()
                .toFuture();
    }

    @Test
    void aPublisherIsNotSubscribedToIfItsMethodOutlastedTheLeadership() {
        AtomicReference<Leadership> status = new AtomicReference<>(LEADING);
        HeldLeadership held = calls.sibling(new RaftTerms(() -> true, status::get, Flux.never(), threads));
        PublisherProbe<Void> work = PublisherProbe.empty();

        Flux<Void> call = Objects.requireNonNull(held.beginPublisher(Context.empty(), false, () -> {
            status.set(new Leadership("default", 2, Role.FOLLOWER, "n2"));
            return work.flux();
        }));

        StepVerifier.create(call.then(held.idle())).expectComplete().verify(Duration.ofMinutes(1));
        work.assertWasNotSubscribed();
    }

    @Test
    void aNestedCallOfARunIsSkippedBeforeTheLossIsSignalled() {
        AtomicReference<Leadership> status = new AtomicReference<>(LEADING);
        RaftTerms terms = new RaftTerms(() -> true, status::get, Flux.never(), threads);
        Flux<String> run = Flux.deferContextual(context -> {
            status.set(new Leadership("default", 2, Role.FOLLOWER, "n2"));
            assertThat(calls.sibling(terms).beginPublisher(context, false, Flux::never))
                    .isNull();
            return Flux.just("done");
        });

        StepVerifier.create(terms.guardRun(run))
                .expectNext("done")
                .expectComplete()
                .verify(Duration.ofMinutes(1));
    }

    @Test
    void aRunThatStartsAfterTheLossDoesItsWork() {
        Leadership following = new Leadership("default", 2, Role.FOLLOWER, "n2");
        RaftTerms terms = new RaftTerms(() -> false, () -> following, Flux.never(), threads);
        PublisherProbe<String> work = PublisherProbe.of(Flux.just("done"));

        StepVerifier.create(terms.guardRun(work.flux()))
                .expectNext("done")
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        work.assertWasSubscribed();
        work.assertWasNotCancelled();
    }

    @Test
    void drainingCancelsAStreamOutsideTheMonitor() {
        CompletableFuture<Boolean> heldTheMonitor = stream().thenApply(ended -> Thread.holdsLock(calls));

        calls.close();

        assertThat(heldTheMonitor).isCompletedWithValue(false);
    }

    @Test
    void aHandoverBehindALongCallSkipsNoCallAndHoldsClaimsBackOnlyNowAndThen() {
        Runnable endOfCall = Objects.requireNonNull(calls.beginCall());
        CompletableFuture<Void> stream = stream();
        StepVerifier.withVirtualTime(() -> calls.between(Mono.fromRunnable(() -> takes(false, false))), () -> time, 1)
                .then(() -> takes(true, true))
                .thenAwait(HeldLeadership.BEFORE_FIRST_HOLD)
                .then(() -> takes(true, false))
                .thenAwait(HeldLeadership.MAX_HOLD)
                .then(() -> takes(true, true))
                .thenAwait(HeldLeadership.BETWEEN_HOLDS)
                .then(() -> takes(true, false))
                .then(() -> assertThat(stream).isNotDone())
                .then(endOfCall)
                .thenAwait(Duration.ofSeconds(1))
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        takes(true, true);
    }

    @Test
    @Tag("slow")
    void aHandoverForAPriorityWaitsForAStreamAndHoldsNothingBackMeanwhile() {
        CompletableFuture<Void> endOfStream = stream();
        StepVerifier.withVirtualTime(() -> calls.whenIdle(Mono.fromRunnable(() -> takes(false, false))), () -> time, 1)
                .thenAwait(HeldLeadership.BEFORE_FIRST_HOLD)
                .then(() -> takes(true, true))
                .thenAwait(HeldLeadership.BETWEEN_HOLDS.multipliedBy(1_000))
                .then(() -> assertThat(endOfStream).isNotDone())
                .then(() -> endOfStream.cancel(true))
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        takes(true, true);
    }

    @Test
    void aHandoverThatAShutdownAbortsLetsNoCallStartAgain() {
        CompletableFuture<Void> handover = calls.between(Mono.never()).toFuture();
        takes(false, false);

        calls.close();
        handover.cancel(true);

        takes(false, false);
    }

    private void takes(boolean call, boolean run) {
        List<Boolean> taken = List.of(calls.beginCall() != null, calls.beginRun());
        taken.stream().filter(each -> each).forEach(each -> calls.end());
        assertThat(taken).containsExactly(call, run);
    }
}
