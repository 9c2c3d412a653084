package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.JobApplication.await;
import static io.reactorraft.spring.boot.JobApplication.jobs;
import static io.reactorraft.spring.boot.JobApplication.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.testkit.TestRaft;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.publisher.PublisherProbe;

/** Scheduled methods on one instance of a group that remembers them. */
@Tag("slow")
class RememberedJobsTest {
    private final BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();

    record Seen(String method, Optional<Firing> firing, String thread) {
        Seen(String method, Optional<Firing> firing) {
            this(method, firing, Thread.currentThread().getName());
        }
    }

    private Seen nextOf(String method) throws InterruptedException {
        Seen one = next(seen);
        while (!one.method.equals(method)) {
            one = next(seen);
        }
        return one;
    }

    class Kinds {
        @LeaderOnly
        @Scheduled(cron = "${every:* * * * * *}", zone = "Europe/Berlin")
        void blocking() {
            seen.add(new Seen("blocking", CurrentFiring.get()));
        }

        @LeaderOnly(value = "mail", jobId = "mail-${region:east}")
        @Scheduled(fixedRate = 200)
        Mono<Void> mono() {
            seen.add(new Seen("mono", CurrentFiring.get()));
            return Mono.empty();
        }

        @LeaderOnly("mail")
        @Scheduled(fixedDelayString = "PT0.2S", scheduler = "other")
        Flux<Object> flux() {
            String thread = Thread.currentThread().getName();
            return Flux.just(1)
                    .publishOn(Schedulers.parallel())
                    .flatMap(one -> CurrentFiring.mono().singleOptional())
                    .map(firing -> seen.add(new Seen("flux", firing, thread)));
        }

        @LeaderOnly("mail")
        String beside() {
            return "ran";
        }

        @LeaderOnly
        @Scheduled(cron = "-")
        @Scheduled(cron = "@yearly")
        @Scheduled(fixedDelay = 1, initialDelay = 2, timeUnit = TimeUnit.DAYS)
        void several() {
            seen.add(new Seen("several", CurrentFiring.get()));
        }

        @LeaderOnly(remember = false)
        @Scheduled(fixedDelay = 200)
        void optedOut() {
            seen.add(new Seen("optedOut", CurrentFiring.get()));
        }

        @Async
        @LeaderOnly(remember = false)
        @Scheduled(cron = "@yearly")
        void async() {}

        @Scheduled(fixedDelay = 200)
        void everywhere() {
            seen.add(new Seen("everywhere", CurrentFiring.get()));
        }

        @LeaderOnly
        @Scheduled(fixedDelay = Long.MAX_VALUE / 2_000_000)
        void fails() throws IOException {
            throw new IOException("no disk");
        }

        @LeaderOnly(repeats = 1)
        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        Mono<Void> cancelsItself() {
            return Mono.error(new CancellationException("a timeout of its own"));
        }
    }

    private static ThreadPoolTaskScheduler scheduler(String name) {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setThreadNamePrefix(name);
        return scheduler;
    }

    private SuspendingJob suspending() {
        return new SuspendingJob(firing -> seen.add(new Seen("suspending", firing)));
    }

    @Test
    void everyKindOfMethodRunsForItsFirings() {
        JobApplication.withMemory()
                .withBean("kinds", Kinds.class, Kinds::new)
                .withBean("kotlin", SuspendingJob.class, this::suspending)
                .withBean("taskScheduler", ThreadPoolTaskScheduler.class, () -> scheduler("usual"))
                .withBean("other", ThreadPoolTaskScheduler.class, () -> scheduler("other"))
                .withBean(SimpleMeterRegistry.class)
                .run(context -> {
                    Seen first = nextOf("blocking");
                    Firing cron = first.firing.orElseThrow();
                    Firing later = nextOf("blocking").firing.orElseThrow();
                    assertThat(first.thread).startsWith("usual");
                    assertThat(cron.job()).isEqualTo("kinds.blocking");
                    assertThat(cron.scheduledTime().toEpochMilli() % 1_000).isZero();
                    assertThat(later.scheduledTime()).isAfter(cron.scheduledTime());
                    assertThat(later.fencingToken()).isGreaterThan(cron.fencingToken());

                    assertThat(nextOf("mono").firing.map(Firing::job)).hasValue("mail-east");
                    assertThat(nextOf("flux").firing.map(Firing::job)).hasValue("kinds.flux");
                    assertThat(nextOf("flux").thread).startsWith("other");
                    assertThat(nextOf("suspending").firing.map(Firing::job)).hasValue("kotlin.run");
                    assertThat(nextOf("optedOut").firing).isEmpty();
                    assertThat(nextOf("everywhere").firing).isEmpty();

                    context.getBean(Kinds.class).several();
                    assertThat(nextOf("several").firing).as("a direct call").isEmpty();
                    assertThat(context.getBean(Kinds.class).beside()).isEqualTo("ran");

                    assertThat(await(context, "kinds.fails", job -> job.counts().failed() == 1)
                                    .lastRun())
                            .extracting("error")
                            .isEqualTo("java.io.IOException: no disk");
                    await(context, "kinds.cancelsItself", job -> job.counts().failed() == 1);
                    assertThat(await(context, "kinds.blocking", job -> true).schedule())
                            .isEqualTo("cron * * * * * * in Europe/Berlin");
                    JobStatus delayed = await(context, "kinds.several-3", job -> true);
                    assertThat(delayed.nextFiring()).isAfter(Instant.now().plus(Duration.ofHours(47)));
                    assertThat(delayed.lastRun()).isNull();
                    assertThat(jobs(context))
                            .containsKey("kinds.several-2")
                            .doesNotContainKeys("kinds.several", "kinds.optedOut", "kinds.async", "kinds.everywhere");

                    MeterRegistry meters = context.getBean(MeterRegistry.class);
                    assertThat(count(meters, "kinds.fails", "failed")).isEqualTo(1);
                    assertThat(count(meters, "kinds.fails", "missed")).isZero();
                    assertThat(count(meters, "kinds.blocking", "succeeded")).isPositive();
                    assertThat(meters.get("raft.job.overdue").gauges())
                            .hasSameSizeAs(jobs(context).keySet());
                });
    }

    private static double count(MeterRegistry meters, String job, String outcome) {
        return meters.get("raft.job.firings")
                .tags("job.id", job, "outcome", outcome)
                .counter()
                .count();
    }

    @Test
    void withTheMemorySwitchedOffAGroupRemembersNothingAndCountsSkips() {
        JobApplication.withMemory()
                .withPropertyValues("reactor-raft.jobs.memory=false")
                .withBean(SuspendingJob.class, this::suspending)
                .withBean(SimpleMeterRegistry.class)
                .run(context -> {
                    assertThat(nextOf("suspending").firing).isEmpty();
                    assertThat(jobs(context)).isEmpty();

                    context.getBean(TestRaft.class).moveLeadershipTo("n2");
                    var calls = context.getBean(MeterRegistry.class)
                            .get("raft.leader.only.calls")
                            .tag("method", SuspendingJob.class.getName() + ".run");
                    var skipped = calls.tag("result", "skipped").counter();
                    double before = skipped.count();
                    Awaitility.await().atMost(Soon.LIMIT).until(() -> skipped.count() > before);
                    seen.clear();
                    Awaitility.await().atMost(Soon.LIMIT).until(() -> skipped.count() > before + 1);
                    assertThat(seen).isEmpty();
                });
    }

    class Daily {
        @LeaderOnly(repeats = 1)
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        Mono<Void> run() {
            Optional<Firing> firing = CurrentFiring.get();
            seen.add(new Seen("daily", firing));
            return firing.orElseThrow().attempt() == 1 ? Mono.never() : Mono.empty();
        }
    }

    @Test
    void aPublisherThatLosesItsLeadershipIsBrokenOffAndRepeatedIfItAsks() {
        JobApplication.withMemory().withBean("daily", Daily.class, Daily::new).run(context -> {
            Firing first = next(seen).firing.orElseThrow();
            context.getBean(TestRaft.class).moveLeadershipTo("n2");
            await(context, "daily.run", job -> job.openRun() == null);
            assertThat(seen).isEmpty();

            context.getBean(TestRaft.class).gainLeadership();
            Firing second = next(seen).firing.orElseThrow();
            assertThat(second.scheduledTime()).isEqualTo(first.scheduledTime());
            assertThat(second.attempt()).isEqualTo(2);
            JobStatus job = await(context, "daily.run", now -> now.counts().succeeded() == 1);
            assertThat(job.counts().brokenOff()).isEqualTo(1);
        });
    }

    static class Nightly {
        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        void lenient() {}

        @LeaderOnly(maxLateness = "1s")
        @Scheduled(cron = "* * * * * *")
        void strict() {}
    }

    @Test
    void firingsThatAreDueWhileNoOwnerLeadsBecomeOneRunOrAreReportedAsMissed() {
        JobApplication.withMemory().withBean("job", Nightly.class, Nightly::new).run(context -> {
            await(context, "job.strict", job -> true);
            await(context, "job.lenient", job -> true);
            context.getBean(TestRaft.class).moveLeadershipTo("n2");
            for (String id : List.of("job.lenient", "job.strict")) {
                await(context, id, job -> Instant.now().minusMillis(2_100).isAfter(job.nextFiring()));
            }
            context.getBean(TestRaft.class).gainLeadership();

            await(context, "job.strict", job -> job.counts().missed() > 0);
            JobStatus lenient =
                    await(context, "job.lenient", job -> job.counts().merged() >= 2);
            assertThat(lenient.counts().missed()).isZero();
        });
    }

    class Late {
        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        void run() {
            seen.add(new Seen("late", CurrentFiring.get()));
        }

        @Scheduled(cron = "* * * * * *")
        void everywhere() {
            seen.add(new Seen("everywhere", CurrentFiring.get()));
        }
    }

    /** The leader stands for an instance whose memory is still off: it may have run each firing, and has claimed none. */
    @Test
    void withFixedMembersNoFiringFromBeforeTheFirstOwnerIsMadeUp() {
        JobApplication.withMemory()
                .withBean("late", Late.class, Late::new, bean -> bean.setLazyInit(true))
                .run(context -> {
                    context.getBean(TestRaft.class).moveLeadershipTo("n2");
                    Awaitility.await()
                            .atMost(Soon.LIMIT)
                            .until(() -> !context.getBean(RaftLeadership.class).isLeader());
                    context.getBean("late");
                    nextOf("everywhere");
                    nextOf("everywhere");
                    assertThat(jobs(context)).isEmpty();

                    Instant handover = Instant.now().truncatedTo(ChronoUnit.SECONDS);
                    context.getBean(TestRaft.class).gainLeadership();
                    assertThat(nextOf("late").firing.orElseThrow().scheduledTime())
                            .isAfter(handover);
                });
    }

    @Test
    void aSchedulingConfigurerKeepsItsSchedulerAndItsTasks() {
        SimpleAsyncTaskScheduler own = new SimpleAsyncTaskScheduler();
        own.setThreadNamePrefix("own");
        SchedulingConfigurer configurer = tasks -> {
            tasks.setScheduler(own);
            tasks.addFixedDelayTask(() -> seen.add(new Seen("added", CurrentFiring.get())), Duration.ofMillis(200));
        };
        try (own) {
            JobApplication.withMemory()
                    .withBean("late", Late.class, Late::new)
                    .withBean(SchedulingConfigurer.class, () -> configurer)
                    .run(context -> {
                        assertThat(nextOf("added").firing).isEmpty();
                        Seen job = nextOf("late");
                        assertThat(job.firing).isPresent();
                        assertThat(job.thread).startsWith("own");
                        assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                                .hasSize(3)
                                .anyMatch(task -> task.toString().endsWith("Late.run"));
                    });
        }
    }

    @Test
    void waitsForLocksAreTimed() {
        JobApplication.withMemory().withBean(SimpleMeterRegistry.class).run(context -> {
            FencedLock lock = context.getBean(Coordination.class).lock("stock");
            assertThat(lock.hold(Mono.just("held")).block(Soon.LIMIT)).isEqualTo("held");
            lock.blocking().lock();
            try {
                lock.hold(grant -> Mono.empty()).subscribe().dispose();
                assertThat(CompletableFuture.supplyAsync(() -> lock.blocking().tryLock()))
                        .succeedsWithin(Soon.LIMIT)
                        .isEqualTo(false);
            } finally {
                lock.blocking().unlock();
            }

            for (String result : List.of("granted", "not_granted")) {
                var waits = context.getBean(MeterRegistry.class).get("raft.lock.waits");
                assertThat(waits.tag("result", result).timer().count())
                        .as(result)
                        .isEqualTo(2);
            }
        });
    }

    class Slow {
        private final CompletableFuture<Void> mayEnd;

        Slow(CompletableFuture<Void> mayEnd) {
            this.mayEnd = mayEnd;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 1)
        void run() {
            seen.add(new Seen("slow", CurrentFiring.get()));
            mayEnd.join();
        }

        @LeaderOnly
        String other() {
            return "ran";
        }
    }

    @Test
    void aPlannedHandoverWaitsForTheRunAndTheJobGoesOnIfTheHandoverFails() {
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        JobApplication.withMemory()
                .withBean("slow", Slow.class, () -> new Slow(mayEnd))
                .run(context -> {
                    next(seen);
                    Sinks.Empty<Void> over = Sinks.empty();
                    CompletableFuture<Void> drained = context.getBean(LeaderOnlyProcessor.class)
                            .guards()
                            .drainGroupCalls(over.asMono(), Soon.LIMIT)
                            .toFuture();
                    assertThatThrownBy(context.getBean(Slow.class)::other).isInstanceOf(RaftException.NotLeader.class);
                    assertThat(drained).isNotDone();

                    mayEnd.complete(null);
                    assertThat(drained).succeedsWithin(Soon.LIMIT);
                    await(context, "slow.run", job -> job.counts().succeeded() == 1 && job.openRun() == null);
                    assertThat(seen).isEmpty();

                    over.tryEmitEmpty().orThrow();
                    assertThat(context.getBean(Slow.class).other()).isEqualTo("ran");
                    next(seen);
                });
    }

    class Stuck {
        private final CompletableFuture<Void> mayEnd;

        Stuck(CompletableFuture<Void> mayEnd) {
            this.mayEnd = mayEnd;
        }

        @LeaderOnly("mail")
        @Scheduled(fixedDelay = 1)
        void run() {
            seen.add(new Seen("stuck", CurrentFiring.get()));
            mayEnd.join();
        }

        @LeaderOnly("mail")
        Mono<Void> beside(Mono<Void> work) {
            return work;
        }
    }

    @Test
    void aLostSessionCancelsOtherCallsOfTheNameAndTheJobGoesOnAfterItsMethod() {
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        JobApplication.withMemory()
                .withPropertyValues("reactor-raft.coordination.session-time=5s")
                .withBean("stuck", Stuck.class, () -> new Stuck(mayEnd))
                .run(context -> {
                    Firing first = next(seen).firing.orElseThrow();
                    PublisherProbe<Void> work = PublisherProbe.of(Mono.never());
                    CompletableFuture<Void> call =
                            context.getBean(Stuck.class).beside(work.mono()).toFuture();
                    work.assertWasSubscribed();

                    context.getBean(Coordination.class)
                            .admin()
                            .freeLock("stuck.run (run)")
                            .block(Soon.LIMIT);
                    assertThat(call)
                            .failsWithin(Soon.LIMIT)
                            .withThrowableThat()
                            .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
                    Awaitility.await().atMost(Soon.LIMIT).until(work::wasCancelled);

                    mayEnd.complete(null);
                    assertThat(next(seen).firing.orElseThrow().fencingToken()).isGreaterThan(first.fencingToken());
                });
    }

    @Test
    void theJobsOfADestroyedBeanEndAndItsSuccessorHasThem() {
        JobApplication.withMemory()
                .withBean("slow", Slow.class, () -> new Slow(CompletableFuture.completedFuture(null)))
                .run(context -> {
                    next(seen);
                    ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("slow");
                    await(
                            context,
                            "slow.run",
                            job -> Instant.now().minusMillis(500).isAfter(job.nextFiring()));
                    seen.clear();
                    context.getBean("slow");
                    assertThat(next(seen).firing.map(Firing::job)).hasValue("slow.run");
                });
    }

    @Test
    void theSessionHasTheTimeOfTheProperty() {
        JobApplication.withMemory()
                .withPropertyValues("reactor-raft.coordination.session-time=15")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("session-time is 15 ms"));
        JobApplication.withMemory()
                .withPropertyValues("reactor-raft.coordination.session-time=42s")
                .run(context -> {
                    Coordination raft = context.getBean(Coordination.class);
                    var sessions =
                            raft.lock("any").hold(raft.admin().sessions()).blockOptional(Soon.LIMIT);
                    assertThat(sessions.orElseThrow().items())
                            .extracting("time")
                            .containsExactly(Duration.ofSeconds(42));
                });
    }
}
