package io.reactorraft.spring.boot.jobs;

import static io.reactorraft.spring.boot.jobs.Pods.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.jobs.Pods.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mockito.Mockito;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Every run ends, and its outcome is true. */
@Tag("slow")
class RunOutcomesTest {
    @RegisterExtension
    final Pods pods = new Pods();

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Semaphore hang = new Semaphore(0);

    @AfterEach
    void release() {
        hang.release(100);
    }

    enum Habit {
        THROWS,
        KEEPS_THE_FLAG,
        SWALLOWS
    }

    class Night {
        private final Habit habit;

        Night(Habit habit) {
            this.habit = habit;
        }

        @LeaderOnly(repeats = 1)
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void export() throws InterruptedException {
            int attempt = CurrentFiring.get().orElseThrow().attempt();
            calls.add("export " + attempt);
            try {
                hang.acquire(attempt == 1 ? 1 : 0);
            } catch (InterruptedException interrupted) {
                switch (habit) {
                    case THROWS -> throw interrupted;
                    case KEEPS_THE_FLAG -> Thread.currentThread().interrupt();
                    case SWALLOWS -> {}
                }
            }
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 365, initialDelay = 365, timeUnit = TimeUnit.DAYS)
        void invoices() {
            calls.add("invoices");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aShutdownBreaksTheLongRunOffAndLeavesTheWaitingFiringToTheNextOwner(Habit habit) {
        Pod first = pods.start(
                new Night(habit),
                "reactor-raft.leader-only.stop-timeout=200ms",
                "spring.lifecycle.timeout-per-shutdown-phase=500ms");
        await("the long run", () -> calls.contains("export 1"));
        first.job("night.invoices", job -> true);
        first.admin().runNow("night.invoices").block();
        Pod second = pods.start(new Night(habit));
        assertThat(second.job("night.invoices", job -> true).openRun()).isNull();

        first.context().close();

        assertThat(second.job("night.export", job -> job.counts().succeeded() == 1)
                        .counts())
                .isEqualTo(new JobStatus.Counts(1, 0, 1, 0, 0, 0, 0));
        assertThat(second.job("night.invoices", job -> job.lastRun() != null)
                        .counts()
                        .brokenOff())
                .isZero();
        assertThat(calls).containsExactlyInAnyOrder("export 1", "export 2", "invoices");
    }

    @Test
    void aSchedulerThatRunsNothingGetsNoFiring() {
        Pod pod = pods.start(
                Pods.ALONE,
                new Night(Habit.THROWS),
                new ConcurrentTaskScheduler(Mockito.mock(ScheduledExecutorService.class)));
        assertThat(pod.job("night.export", job -> Instant.now().minusMillis(500).isAfter(job.nextFiring()))
                        .owner())
                .isNull();
        pod.context().close();
        assertThat(pods.warnings()).noneMatch(each -> each.contains("still runs"));
    }

    static class Fatal {
        private static Object overflow() {
            throw new StackOverflowError("planned");
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 100)
        Mono<?> atOnce() {
            return Mono.just(1).map(one -> overflow());
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 100)
        Mono<?> later() {
            return Mono.delay(Duration.ofMillis(1))
                    .then(Mono.fromCallable(Fatal::overflow).subscribeOn(Schedulers.boundedElastic()));
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 100)
        void blocking() {
            overflow();
        }
    }

    @Test
    void anErrorThatReactorDoesNotSignalFailsTheRun() {
        Pod pod = pods.start(Pods.ALONE, new Fatal());
        for (String id : List.of("fatal.atOnce", "fatal.later", "fatal.blocking")) {
            assertThat(pod.job(id, job -> job.counts().failed() >= 2).lastRun())
                    .extracting("error")
                    .isEqualTo("java.lang.StackOverflowError: planned");
        }
    }

    class Slow {
        @LeaderOnly(timeout = "${limit:500ms}", retries = 1, retryDelay = "10ms")
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void blocking() throws InterruptedException {
            calls.add("attempt " + CurrentFiring.get().orElseThrow().attempt());
            hang.acquire();
        }

        @LeaderOnly(timeout = "500ms")
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        Mono<Object> mono() {
            return Mono.never().doOnCancel(() -> calls.add("cancelled"));
        }
    }

    @Test
    void aTimeoutInterruptsOrCancelsTheRunWhichHasFailedThen() {
        Pod pod = pods.start(Pods.ALONE, new Slow());
        assertThat(pod.job("slow.blocking", job -> job.counts().failed() == 2).lastRun())
                .extracting("error")
                .asString()
                .contains("timeout of PT0.5S");
        pod.job("slow.mono", job -> job.counts().failed() == 1);
        assertThat(calls).containsExactlyInAnyOrder("attempt 1", "attempt 2", "cancelled");
    }

    class Deaf {
        @LeaderOnly(timeout = "500ms")
        @Scheduled(fixedDelay = 100)
        void poll() {
            calls.add(Thread.currentThread().getName());
            hang.acquireUninterruptibly(calls.size() == 1 ? 1 : 0);
        }
    }

    @Test
    void aRunThatKeepsTheOnlyThreadIsReportedAndStaysOpenUntilItIsFreed() {
        Pod pod = pods.start(Pods.ALONE, new Deaf(), "reactor-raft.coordination.session-time=3s");
        await(
                "the report",
                () -> pod.bean(MeterRegistry.class)
                                .get("raft.job.firings")
                                .tag("outcome", "failed")
                                .counter()
                                .count()
                        == 1);
        assertThat(pod.job("deaf.poll", job -> true).openRun()).isNotNull();

        pod.admin().freeLock("deaf.poll (run)").block();
        assertThat(pod.job("deaf.poll", job -> job.counts().succeeded() >= 2)
                        .counts()
                        .brokenOff())
                .isEqualTo(1);
        assertThat(calls).startsWith("scheduling-raft-1", "raft-job-stand-in");

        hang.release();
        await("the thread is back", () -> calls.lastIndexOf("scheduling-raft-1") > 0);
    }

    @Test
    void freeingAnotherLockOfTheInstanceLetsNoRunBeginBesideTheOpenOne() {
        Pod pod = pods.start(Pods.ALONE, new Night(Habit.THROWS), "reactor-raft.coordination.session-time=3s");
        await("the run", () -> !calls.isEmpty());
        pod.bean(Coordination.class)
                .lock("stock")
                .hold(pod.admin().freeLock("stock"))
                .onErrorComplete()
                .block();

        pod.job("night.export", now -> now.lastRun() != null);
        assertThat(pod.admin().locks().blockOptional().orElseThrow().items())
                .extracting("name")
                .containsExactly("night.export (run)");
        assertThat(calls).containsExactly("export 1");
        hang.release();
        JobStatus job = pod.job("night.export", now -> now.counts().succeeded() == 1);
        assertThat(job.counts().brokenOff()).isZero();
        assertThat(calls).containsExactly("export 1");
        assertThat(pods.warnings()).noneMatch(each -> each.contains("was freed"));
    }

    @Test
    void aRefreshDuringARunKeepsTheGaugeAndTheJob() {
        Pod pod = pods.start(Pods.ALONE, new Deaf());
        await("the run", () -> !calls.isEmpty());
        ((DefaultListableBeanFactory) pod.context().getBeanFactory()).destroySingleton("deaf");
        pod.bean(Deaf.class);
        hang.release();

        pod.job("deaf.poll", job -> job.counts().succeeded() >= 2);
        assertThat(pod.bean(MeterRegistry.class).find("raft.job.overdue").gauges())
                .hasSize(1);
        assertThat(pods.warnings()).noneMatch(each -> each.contains("cannot schedule"));
    }
}
