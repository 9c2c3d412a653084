package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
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
            assertThat(List.<ThrowingCallable>of(
                            job::run, job::number, job::optional, job.mono()::block, job.flux()::blockLast))
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .isInstanceOf(RaftException.NotLeader.class)
                            .hasMessageContainingAll("method Job.", "was not run"));
            assertThat(job.later().exceptionNow()).isInstanceOf(RaftException.NotLeader.class);
            assertThat(job.runs()).isZero();

            leadership.lead(1);

            job.run();
            assertThat(job.number()).isEqualTo(2);
            assertThat(job.optional()).contains(3);
            assertThat(job.later()).isCompletedWithValue(4);
            assertThat(job.mono().blockOptional()).contains(5);
        });
    }

    @LeaderOnly
    static class Fired implements ApplicationRunner {
        private final AtomicInteger runs;

        Fired(AtomicInteger runs) {
            this.runs = runs;
        }

        @EventListener
        void hear(String event) {
            runs.incrementAndGet();
        }

        @EventListener
        Mono<Void> hearLater(String event) {
            return Mono.fromRunnable(runs::incrementAndGet);
        }

        @Override
        public void run(ApplicationArguments arguments) {
            runs.incrementAndGet();
        }
    }

    @Test
    void onlyWhatSpringItselfFiresIsSkippedInSilence() {
        AtomicInteger runs = new AtomicInteger();
        SpringApplicationBuilder application = new SpringApplicationBuilder(LeaderOnlyProcessor.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .initializers((GenericApplicationContext made) -> {
                    made.registerBean(SettableLeadership.class, () -> leadership);
                    made.registerBean(Fired.class, () -> new Fired(runs));
                });
        try (ConfigurableApplicationContext context = application.run()) {
            Fired bean = context.getBean(Fired.class);

            context.publishEvent("fired");
            assertThatThrownBy(() -> bean.hear("called")).isInstanceOf(RaftException.NotLeader.class);
            ProxyFactory outer = new ProxyFactory(bean);
            outer.setProxyTargetClass(true);
            assertThatThrownBy(() -> ((Fired) outer.getProxy()).hear("through a proxy"))
                    .isInstanceOf(RaftException.NotLeader.class);
            StepVerifier.create(bean.hearLater("called"))
                    .expectError(RaftException.NotLeader.class)
                    .verify(SOON);
            assertThat(runs).hasValue(0);

            leadership.lead(1);
            context.publishEvent("fired");
            assertThat(runs).hasValue(2);
        }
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
                    .expectError(RaftException.OutcomeUnknown.class)
                    .verify(SOON);
            job.stream().assertCancelled(1);

            StepVerifier.create(work).expectError(RaftException.NotLeader.class).verify(SOON);
            assertThat(job.runs()).isEqualTo(1);
            leadership.lead(3);
            StepVerifier.create(work)
                    .then(() -> job.stream().next(8))
                    .expectNext(8)
                    .then(leadership::end)
                    .expectError(RaftException.OutcomeUnknown.class)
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
                StepVerifier.create(job.flux()).expectError(RaftException.class).verify(SOON);
            }
        });
    }

    @Test
    void theAnnotationOnAClassHoldsForAllThatOthersCanCall() {
        AtomicInteger runs = new AtomicInteger();
        runner.withBean(WholeClass.class, () -> new WholeClass(runs)).run(context -> {
            WholeClass bean = context.getBean(WholeClass.class);
            assertThatThrownBy(bean::run).isInstanceOf(RaftException.NotLeader.class);
            assertThatThrownBy(bean::runPackagePrivate).isInstanceOf(RaftException.NotLeader.class);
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
