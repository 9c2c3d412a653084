package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.JobApplication.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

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
                    assertThat(outsideARun).succeedsWithin(Soon.LIMIT);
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
