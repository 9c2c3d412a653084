package io.reactorraft.coordination.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Leader;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.util.context.Context;

class CampaignTest {
    private static final Grant GRANT = new Grant("feed", 7);

    /** Leads immediately. The signal of the loss does not revoke the grant, so a poll cannot detect that loss. */
    private static final class Led implements Election {
        private final Sinks.Empty<Void> lost = Sinks.empty();
        private volatile boolean isRevoked;

        @Override
        public <T> Flux<T> whileLeader(Function<? super Grant, ? extends Publisher<? extends T>> work) {
            return Flux.<T>from(work.apply(GRANT)).takeUntilOther(lost.asMono());
        }

        @Override
        public Optional<Grant> grant() {
            return isRevoked ? Optional.empty() : Optional.of(GRANT);
        }

        @Override
        public Flux<Optional<String>> leader() {
            return Flux.never();
        }

        @Override
        public Flux<Optional<Leader>> leaders() {
            throw new UnsupportedOperationException("not used by these tests");
        }
    }

    /** The thread that loses a leadership has others to cancel, and keeps the session alive. */
    @Test
    void workIsCancelledAtOnceAndItsCallerIsToldOnAnotherThread() {
        HeldLeadership group = new HeldLeadership(HeldLeadership.Feed.NONE, LeaderThreads.shared(), Mono.empty());
        Campaign leadership = new Campaign("feed", new Led(), () -> "n1", group, LeaderThreads.shared());
        assertThat(leadership.isHeld()).isFalse();
        leadership.start();
        assertThat(leadership.isHeld()).isTrue();

        TestPublisher<Object> work = TestPublisher.create();
        CompletableFuture<Thread> told = new CompletableFuture<>();
        Objects.requireNonNull(leadership.held().beginPublisher(Context.empty(), true, work::flux))
                .subscribe(value -> {}, told::completeExceptionally, () -> told.complete(Thread.currentThread()));
        leadership.leaveToJob().subscribe(); // withdraws the candidate without draining

        work.assertCancelled();
        assertThat(told.join()).isNotEqualTo(Thread.currentThread());
    }

    @Test
    void subscribersCompleteOnASchedulerThatTheApplicationHasSetUpLater() {
        LeaderThreads early = LeaderThreads.shared();
        Schedulers.Snapshot before = Schedulers.setFactoryWithSnapshot(new Schedulers.Factory() {});
        try {
            assertThat(early.signals().get()).isSameAs(Schedulers.parallel());
        } finally {
            Schedulers.resetFrom(before);
        }
    }

    @Test
    void theLossEndsANestedCallOfARunAndSkipsTheNext() {
        Led election = new Led();
        HeldLeadership group = new HeldLeadership(HeldLeadership.Feed.NONE, LeaderThreads.shared(), Mono.empty());
        Campaign leadership = new Campaign("feed", election, () -> "n1", group, LeaderThreads.shared());
        leadership.shareWithJobs();
        Flux<String> nested =
                Objects.requireNonNull(leadership.held().beginPublisher(Context.empty(), false, Flux::never));

        StepVerifier.create(nested.startWith("begun"))
                .expectNext("begun")
                .then(() -> election.isRevoked = true)
                .then(election.lost::tryEmitEmpty)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        assertThat(leadership.held().beginPublisher(Context.empty(), false, Flux::never))
                .isNull();
    }

    @Test
    void theLossOfALeadershipThatJobsShareCancelsACallWithoutAPoll() {
        Led election = new Led();
        HeldLeadership group = new HeldLeadership(HeldLeadership.Feed.NONE, LeaderThreads.shared(), Mono.empty());
        Campaign leadership = new Campaign("feed", election, () -> "n1", group, LeaderThreads.shared());
        leadership.shareWithJobs();
        TestPublisher<Object> work = TestPublisher.create();
        Flux<Object> call = Objects.requireNonNull(leadership.held().beginPublisher(Context.empty(), true, work::flux));

        StepVerifier.create(call.then(leadership.held().idle()))
                .then(work::assertSubscribers)
                .then(election.lost::tryEmitEmpty)
                .then(work::assertCancelled)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
    }
}
