package io.reactorraft.spring.boot.jobs;

import static io.reactorraft.spring.boot.jobs.Pods.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import io.reactorraft.spring.boot.RaftJobs;
import io.reactorraft.spring.boot.jobs.Pods.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Jobs that are made at run time. */
@Tag("slow")
class RaftJobsTest {
    private static final Duration OFTEN = Duration.ofMillis(100);

    @RegisterExtension
    final Pods pods = new Pods();

    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Test
    void eachFiringRunsOnOneOfTheInstancesThatHaveTheJobAndTheGroupForgetsTheJobWithTheLast() {
        Pod first = pods.start("scheduling=false");
        Pod second = pods.start("scheduling=false");
        List<Instant> times = new CopyOnWriteArrayList<>();
        first.bean(RaftJobs.class)
                .schedule(
                        "tenant/ä",
                        OFTEN,
                        () -> times.add(CurrentFiring.get().orElseThrow().scheduledTime()));
        await("runs", () -> times.size() > 1);
        second.bean(RaftJobs.class)
                .schedule(
                        "tenant/ä", OFTEN, CurrentFiring.mono().doOnNext(firing -> times.add(firing.scheduledTime())));

        assertThat(first.bean(RaftJobs.class).remove("tenant/ä")).isTrue();
        await(
                "runs on the second",
                () -> second.bean(MeterRegistry.class)
                                .get("raft.job.firings")
                                .tag("outcome", "succeeded")
                                .counter()
                                .count()
                        > 2);
        second.bean(RaftJobs.class).remove("tenant/ä");

        await("the group has forgotten the job", () -> first.jobs().isEmpty());
        assertThat(times).isSorted().doesNotHaveDuplicates();
        assertThat(second.bean(RaftJobs.class).remove("tenant/ä")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {Pods.ALONE, "reactor-raft.enabled=false"})
    void aChangeWaitsForTheOpenRunWhichHoldsNoOtherJobUp(String form) {
        Pod pod = pods.start(form);
        RaftJobs jobs = pod.bean(RaftJobs.class);
        Semaphore hang = new Semaphore(0);
        jobs.schedule("a", Duration.ofDays(1), () -> {
            calls.add("old");
            hang.acquireUninterruptibly();
        });
        await("the run", () -> !calls.isEmpty());
        jobs.schedule("a", OFTEN, () -> calls.add("new schedule"));
        jobs.schedule("b", " * * * * * * ", Mono.empty());
        pod.job("b", job -> job.lastRun() != null);
        assertThat(calls).containsExactly("old");

        hang.release();
        await("the new schedule", () -> calls.contains("new schedule"));
        jobs.schedule("a", OFTEN, () -> calls.add("new work"));
        await("the new work", () -> calls.contains("new work"));
        assertThat(jobs.ids()).containsOnly("a", "b");
        assertThat(pod.job("a", job -> true).counts().brokenOff()).isZero();
    }

    static class Declared {
        @LeaderOnly(jobId = "taken")
        @Scheduled(cron = "@yearly")
        void run() {}
    }

    @Test
    void aTestFiresAJobAndMistakesAreNamed() {
        RaftJobs jobs = pods.start(Pods.ALONE, new Declared()).bean(RaftJobs.class);
        jobs.schedule(
                "a",
                "@yearly",
                () -> calls.add(
                        CurrentFiring.get().orElseThrow().scheduledTime().toString()));
        jobs.fire(Firing.of("a", Instant.EPOCH)).block();
        assertThat(calls).containsExactly("1970-01-01T00:00:00Z");
        assertThatThrownBy(jobs.fire(Firing.of("b", Instant.EPOCH))::block).hasMessageContaining("no job 'b'");
        assertThatThrownBy(() -> jobs.schedule("a", "0 3 * * *", () -> {})).hasMessageContaining("6 fields");
        assertThatThrownBy(() -> jobs.schedule("taken", OFTEN, () -> {})).hasMessageContaining("the same id 'taken'");
        assertThat(jobs.ids()).containsOnly("a");
    }

    @Test
    void aPublisherWhoseThreadOutlastsItsTimeoutKeepsTheRunOpen() {
        Pod pod = pods.start(Pods.ALONE);
        Semaphore hang = new Semaphore(0);
        RaftJobs jobs = pod.bean(RaftJobs.class);
        jobs.schedule(
                Job.of("a", Schedule.fixedRate(OFTEN, Duration.ZERO)).timeout(Duration.ofMillis(500)),
                Mono.fromRunnable(() -> {
                            calls.add("run");
                            hang.acquireUninterruptibly();
                        })
                        .subscribeOn(Schedulers.boundedElastic()));
        await("the report", () -> pods.warnings().stream().anyMatch(each -> each.contains("exceeded its timeout")));
        jobs.schedule("clock", OFTEN, () -> {});
        pod.job("clock", job -> job.counts().succeeded() > 3);
        List<String> before = List.copyOf(calls);
        hang.release(10_000);
        assertThat(before).hasSize(1);
        pod.job("a", job -> job.counts().failed() > 0 && job.counts().succeeded() > 0);
    }

    @Test
    void aStoppedBeanRunsNothingAndItsCleanUpLeavesTheMemory() {
        Pod pod = pods.start("reactor-raft.enabled=false");
        RaftJobs jobs = pod.bean(RaftJobs.class);
        for (String id : List.of("kept", "removed")) {
            jobs.schedule(id, OFTEN, () -> {});
            pod.job(id, job -> job.lastRun() != null);
        }
        ((SmartLifecycle) jobs).stop();
        jobs.remove("removed");
        long runs = pod.job("kept", job -> Instant.now().minusSeconds(1).isAfter(job.nextFiring()))
                .counts()
                .succeeded();
        ((SmartLifecycle) jobs).start();
        pod.job("kept", job -> job.counts().succeeded() > runs);
        assertThat(pod.jobs()).containsKey("removed");
    }

    @Test
    void aJobWhoseScheduleThrowsCanBeCorrected() {
        RaftJobs jobs = pods.start("reactor-raft.enabled=false").bean(RaftJobs.class);
        jobs.schedule(Job.of("a", Schedule.of("stuck", after -> after)), () -> {});
        await(
                "the long pause",
                () -> pods.warnings().stream()
                                .filter(each -> each.contains("cannot schedule"))
                                .count()
                        == 2);
        jobs.schedule("a", OFTEN, () -> calls.add("run"));
        await("a run", () -> !calls.isEmpty());
    }
}
