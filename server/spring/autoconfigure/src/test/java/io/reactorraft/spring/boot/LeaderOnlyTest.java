package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

class LeaderOnlyTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final SettableLeadership leadership = new SettableLeadership();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withBean(LeaderOnlyProcessor.class)
            .withBean(SettableLeadership.class, () -> leadership);

    static class Job {
        private final AtomicInteger runs = new AtomicInteger();
        private final TestPublisher<Integer> stream = TestPublisher.create();

        int runs() {
            return runs.get();
        }

        TestPublisher<Integer> stream() {
            return stream;
        }

        @LeaderOnly
        void run() {
            runs.incrementAndGet();
        }

        @LeaderOnly
        Integer number() {
            return runs.incrementAndGet();
        }

        @LeaderOnly
        Optional<Integer> optional() {
            return Optional.of(runs.incrementAndGet());
        }

        @LeaderOnly
        CompletableFuture<Integer> later() {
            return CompletableFuture.completedFuture(runs.incrementAndGet());
        }

        @LeaderOnly
        Mono<Integer> mono() {
            return Mono.just(runs.incrementAndGet());
        }

        @LeaderOnly
        Flux<Integer> flux() {
            runs.incrementAndGet();
            return stream.flux();
        }
    }

    @LeaderOnly
    static class WholeClass {
        private final AtomicInteger runs;

        WholeClass(AtomicInteger runs) {
            this.runs = runs;
        }

        public void run() {
            runs.incrementAndGet();
        }

        void runPackagePrivate() {
            runs.incrementAndGet();
        }
    }

    static class PrivateMethod {
        @LeaderOnly
        @SuppressWarnings("unused")
        private void run() {}
    }

    static class PrimitiveResult {
        @LeaderOnly
        int run() {
            return 1;
        }
    }

    @Test
    void aMethodRunsOnTheLeaderAlone() {
        runner.withBean(Job.class).run(context -> {
            Job job = context.getBean(Job.class);
            job.run();
            assertThat(job.number()).isNull();
            assertThat(job.optional()).isEmpty();
            assertThat(job.later()).isCompletedWithValue(null);
            assertThat(job.mono().blockOptional()).isEmpty();
            assertThat(job.runs()).isZero();

            leadership.lead(1);

            job.run();
            assertThat(job.number()).isEqualTo(2);
            assertThat(job.optional()).contains(3);
            assertThat(job.later()).isCompletedWithValue(4);
            assertThat(job.mono().blockOptional()).contains(5);
        });
    }

    @Test
    void aPublisherIsCancelledWhenLeadershipIsLostAndMayBeSubscribedAgain() {
        runner.withBean(Job.class).run(context -> {
            Job job = context.getBean(Job.class);
            Flux<Integer> work = job.flux();
            assertThat(job.runs()).isZero();
            leadership.lead(1);

            StepVerifier.create(work)
                    .then(() -> job.stream().next(7))
                    .expectNext(7)
                    .then(() -> leadership.follow(2))
                    .expectComplete()
                    .verify(SOON);
            job.stream().assertCancelled(1);

            StepVerifier.create(work).expectComplete().verify(SOON);
            assertThat(job.runs()).isEqualTo(1);
            leadership.lead(3);
            StepVerifier.create(work)
                    .then(() -> job.stream().next(8))
                    .expectNext(8)
                    .then(leadership::end)
                    .expectComplete()
                    .verify(SOON);
            assertThat(job.runs()).isEqualTo(2);
        });
    }

    /** Else the work would go on until leadership changes the next time, beside that of the new leader. */
    @Test
    void aLossThatTheStatusHasYetToShowEndsAPublisher() {
        runner.withBean(Job.class).run(context -> {
            Job job = context.getBean(Job.class);
            for (long term = 5; term <= 6; term++) {
                leadership.lead(5);
                leadership.followSoon(term);
                StepVerifier.create(job.flux()).expectComplete().verify(SOON);
            }
        });
    }

    @Test
    void theAnnotationOnAClassHoldsForAllThatOthersCanCall() {
        AtomicInteger runs = new AtomicInteger();
        runner.withBean(WholeClass.class, () -> new WholeClass(runs)).run(context -> {
            WholeClass bean = context.getBean(WholeClass.class);
            bean.run();
            bean.runPackagePrivate();
            assertThat(runs).hasValue(0);
            leadership.lead(1);
            bean.run();
            bean.runPackagePrivate();
            assertThat(runs).hasValue(2);
        });
    }

    @Test
    void methodsOnWhichTheAnnotationCouldHaveNoEffectAreRefused() {
        runner.withBean(PrivateMethod.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage(
                                "@LeaderOnly has no effect on the private, static or final method private void "
                                        + PrivateMethod.class.getName() + ".run(): make it an ordinary one"));
        runner.withBean(PrimitiveResult.class)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("primitive value"));
    }
}
