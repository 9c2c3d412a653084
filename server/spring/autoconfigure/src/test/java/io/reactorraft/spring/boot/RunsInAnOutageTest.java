package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.JobApplication.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** What becomes of an open run when the group's lease lapses, and when the session is lost. */
class RunsInAnOutageTest {
    private final SettableLeadership leadership = new SettableLeadership();
    private final Sinks.Empty<Void> mayEnd = Sinks.empty();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final AtomicBoolean isComplete = new AtomicBoolean();
    private final AtomicBoolean isCancelled = new AtomicBoolean();

    static class Steps {
        @LeaderOnly
        Mono<Void> step(Mono<Void> work) {
            return work;
        }

        @LeaderOnly
        void run(Runnable work) {
            work.run();
        }
    }

    class Export {
        @Autowired
        @SuppressWarnings("NullAway.Init")
        Steps steps;

        @LeaderOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        Mono<Void> run() {
            return steps.step(mayEnd.asMono()
                            .doOnRequest(all -> begun.complete(null))
                            .doOnCancel(() -> isCancelled.set(true)))
                    .then(steps.step(Mono.fromRunnable(() -> isComplete.set(true))));
        }
    }

    private void withLapsedLease(Consumer<ApplicationContext> then) {
        leadership.lead(1);
        JobApplication.withMemory()
                .withBean(RaftLeadership.class, () -> leadership)
                .withBean(Steps.class)
                .withBean("export", Export.class, Export::new)
                .run(context -> {
                    assertThat(begun).succeedsWithin(Soon.LIMIT);
                    CompletableFuture<Void> outsideARun =
                            context.getBean(Steps.class).step(Mono.never()).toFuture();
                    leadership.loseLease();
                    assertThat(outsideARun)
                            .failsWithin(Soon.LIMIT)
                            .withThrowableThat()
                            .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
                    then.accept(context);
                });
    }

    @Test
    void aLapsedLeaseCancelsNeitherARunNorThePublishersThatItCalls() {
        withLapsedLease(context -> {
            assertThat(isCancelled).isFalse();
            mayEnd.tryEmitEmpty();
            assertThat(outcomeOf(context, "export.run")).isEqualTo(JobStatus.Outcome.SUCCEEDED);
            assertThat(isComplete).isTrue();
        });
    }

    @Test
    void anotherLeaderCancelsARunThatHasOutlastedTheLease() {
        withLapsedLease(context -> {
            leadership.follow(2);
            assertThat(outcomeOf(context, "export.run")).isEqualTo(JobStatus.Outcome.BROKEN_OFF);
            assertThat(isComplete).isFalse();
        });
    }

    /** The ways in which a job can call another guarded method after the lease has expired. */
    enum Nested {
        METHOD,
        METHOD_ON_ANOTHER_THREAD,
        PUBLISHER,
        PUBLISHER_ON_ANOTHER_THREAD,
        CANCELLED_PUBLISHER,
        NONE
    }

    class Batch {
        private final Steps steps;
        private final Nested nested;

        Batch(Steps steps, Nested nested) {
            this.steps = steps;
            this.nested = nested;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void run() {
            steps.run(() -> {});
            steps.step(Mono.empty()).block();
            if (nested == Nested.CANCELLED_PUBLISHER) {
                steps.step(Mono.<Void>never().doOnRequest(all -> begun.complete(null)))
                        .block();
                return;
            }
            begun.complete(null);
            mayEnd.asMono().block();
            switch (nested) {
                case METHOD -> steps.run(() -> {});
                case METHOD_ON_ANOTHER_THREAD ->
                    CompletableFuture.runAsync(() -> steps.run(() -> {})).join();
                case PUBLISHER -> steps.step(Mono.empty()).block();
                case PUBLISHER_ON_ANOTHER_THREAD ->
                    steps.step(Mono.empty()).subscribeOn(Schedulers.parallel()).block();
                default -> {}
            }
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @EnumSource
    void aVoidJobDoesNotSucceedIfANestedCallWasSkippedOrCancelled(Nested nested) {
        assertThat(outcomeAfterTheLease(Batch.class, steps -> new Batch(steps, nested)))
                .isEqualTo(
                        switch (nested) {
                            case NONE -> JobStatus.Outcome.SUCCEEDED;
                            case METHOD_ON_ANOTHER_THREAD ->
                                JobStatus.Outcome.FAILED; // that call does not show its run
                            default -> JobStatus.Outcome.BROKEN_OFF;
                        });
    }

    class Feed {
        private final Steps steps;

        Feed(Steps steps) {
            this.steps = steps;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        Mono<Void> run() {
            return Mono.fromRunnable(() -> {
                        begun.complete(null);
                        mayEnd.asMono().block();
                        steps.run(() -> {});
                    })
                    .subscribeOn(Schedulers.boundedElastic())
                    .then();
        }
    }

    @Test
    void aPublisherIsAbortedIfAVoidMethodWasSkippedOnAnotherThread() {
        assertThat(outcomeAfterTheLease(Feed.class, Feed::new)).isEqualTo(JobStatus.Outcome.BROKEN_OFF);
    }

    private <J> JobStatus.Outcome outcomeAfterTheLease(Class<J> type, Function<Steps, J> job) {
        CompletableFuture<JobStatus.Outcome> outcome = new CompletableFuture<>();
        leadership.lead(1);
        JobApplication.withMemory()
                .withBean(RaftLeadership.class, () -> leadership)
                .withBean(Steps.class)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean("job", type, () -> job.apply(context.getBean(Steps.class))))
                .run(context -> {
                    assertThat(begun).succeedsWithin(Soon.LIMIT);
                    leadership.loseLease();
                    mayEnd.tryEmitEmpty();
                    outcome.complete(outcomeOf(context, "job.run"));
                });
        return outcome.join();
    }

    class Invoices {
        @LeaderOnly(repeats = 1)
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void run() {
            begun.complete(null);
            mayEnd.asMono().block();
        }
    }

    @Test
    @Tag("slow")
    void aMethodThatOutlastsItsSessionAndThrowsHasFailed() {
        JobApplication.withMemory()
                .withPropertyValues("reactor-raft.coordination.session-time=2s")
                .withBean("invoices", Invoices.class, Invoices::new)
                .run(context -> {
                    assertThat(begun).succeedsWithin(Soon.LIMIT);
                    Coordination raft = context.getBean(Coordination.class);
                    raft.lock("other")
                            .hold(raft.admin().freeLock("other"))
                            .onErrorComplete()
                            .block(Soon.LIMIT);
                    assertThat(outcomeOf(context, "invoices.run")).isEqualTo(JobStatus.Outcome.BROKEN_OFF);

                    mayEnd.tryEmitError(new IllegalStateException("planned"));
                    JobStatus job =
                            await(context, "invoices.run", now -> now.counts().brokenOff() == 0);
                    assertThat(job.counts()).isEqualTo(new JobStatus.Counts(0, 1, 0, 0, 0, 0, 0));
                });
    }

    private static JobStatus.Outcome outcomeOf(ApplicationContext context, String job) {
        return Objects.requireNonNull(
                        await(context, job, now -> now.lastRun() != null).lastRun())
                .outcome();
    }
}
