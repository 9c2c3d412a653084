package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.placement.JobList;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

class JobMetersTest {
    private static final Job JOB = Job.of("invoices.send", Schedule.of("a minute on", after -> after.plusSeconds(60)));

    private final VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();
    private final MockClock clock = new MockClock();
    private final Instant start = Instant.ofEpochMilli(clock.wallTime());
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private Mono<JobList> answer = Mono.error(new IllegalStateException("no majority"));

    private final JobMeters jobs = new JobMeters(registry, Mono.defer(() -> answer), 2);

    @AfterEach
    void realTime() {
        VirtualTimeScheduler.reset();
    }

    private double overdueAfter(int seconds) {
        clock.addSeconds(seconds);
        time.advanceTimeBy(Duration.ofSeconds(seconds));
        return registry.get("raft.job.overdue").tag("job.id", JOB.id()).gauge().value();
    }

    private void groupSays(int dueAtSecond, boolean paused) {
        groupSays(start.plusSeconds(dueAtSecond), paused, false, null);
    }

    private void groupSays(@Nullable Instant next, boolean paused, boolean requested, JobStatus.@Nullable Run open) {
        JobStatus.Counts none = new JobStatus.Counts(0, 0, 0, 0, 0, 0, 0);
        answer = Mono.just(new JobList(
                Map.of(
                        JOB.id(),
                        new JobStatus(
                                JOB.id(),
                                JOB.schedule().description(),
                                null,
                                next,
                                paused,
                                requested,
                                open,
                                null,
                                start,
                                none)),
                true));
    }

    @Test
    void aFixedDelayIsOverdueWhileItsRunHangsUnlessItsTimeoutAllowsThat() {
        Job poll = Job.of(JOB.id(), Schedule.fixedDelay(Duration.ofSeconds(1), Duration.ZERO));
        groupSays(
                null,
                false,
                false,
                new JobStatus.Run(start, 1, 1, false, "a", start, null, JobStatus.Outcome.OPEN, null));
        jobs.started(poll);
        assertThat(overdueAfter(100)).isEqualTo(99);
        jobs.started(poll.timeout(Duration.ofSeconds(250)));
        assertThat(overdueAfter(100)).isZero();
        assertThat(overdueAfter(100)).isEqualTo(50);
    }

    @Test
    void aCalendarWhoseFiringsWereUsedUpEarlyIsOverdue() {
        jobs.started(JOB);
        groupSays(8 * 3_600, false);
        overdueAfter(10);
        assertThat(overdueAfter(400)).isEqualTo(400);
    }

    @Test
    void aRequestThatNobodyServesIsOverdue() {
        jobs.started(JOB);
        groupSays(null, true, true, null);
        overdueAfter(10);
        assertThat(overdueAfter(400)).isEqualTo(400);
    }

    @Test
    void aJobThatTheMemoryLacksIsOverdue() {
        jobs.started(JOB);
        answer = Mono.just(new JobList(Map.of(), false));
        assertThat(overdueAfter(400)).as("its timer runs it").isZero();
        answer = Mono.just(new JobList(Map.of(), true));
        assertThat(overdueAfter(400)).isEqualTo(340);
    }

    @Test
    void jobsBeyondTheLimitShareTheirMetersAndEndedJobsMakeRoom() {
        jobs.started(JOB);
        List<Job> tenants = IntStream.range(0, 100)
                .mapToObj(i -> Job.of("t" + i, JOB.schedule()))
                .toList();
        tenants.forEach(jobs::started);
        jobs.happened(new JobEvent("t99", JobEvent.Kind.MISSED, start, start, 3, Duration.ZERO, null));
        overdueAfter(100);
        assertThat(tags()).containsOnly(JOB.id(), "t0", JobMeters.OTHERS);
        assertThat(registry.get("raft.job.overdue")
                        .tag("job.id", JobMeters.OTHERS)
                        .gauge()
                        .value())
                .isEqualTo(40);

        tenants.forEach(jobs::ended);
        overdueAfter(10);
        assertThat(registry.get("raft.job.firings")
                        .tags("job.id", JobMeters.OTHERS, "outcome", "missed")
                        .counter()
                        .count())
                .isEqualTo(3);
        overdueAfter((int) JobMeters.LAST_SCRAPE.toSeconds());
        jobs.started(tenants.get(7));
        assertThat(tags()).containsOnly(JOB.id(), "t7");
    }

    private Stream<String> tags() {
        return registry.getMeters().stream().map(meter -> meter.getId().getTag("job.id"));
    }

    @Test
    void aJobIsOverdueWhileItsFiringDoesNotBeginOrNobodyCanTell() {

        jobs.started(JOB);
        assertThat(overdueAfter(50)).isZero();
        assertThat(overdueAfter(50)).as("the group has never answered").isEqualTo(40);
        groupSays(120, false);
        assertThat(overdueAfter(10)).isZero();
        assertThat(overdueAfter(90)).isEqualTo(80);
        answer = Mono.never();
        assertThat(overdueAfter(100)).as("the group hangs").isEqualTo(180);
        groupSays(120, true);
        assertThat(overdueAfter(100)).as("paused").isZero();

        jobs.ended(JOB);
        assertThat(registry.find("raft.job.overdue").gauges()).isEmpty();
    }

    @Test
    void thePageHasEveryMeterOfJobsAndLocks() throws NoSuchMethodException {
        jobs.started(JOB);
        for (JobEvent.Kind kind : JobEvent.Kind.values()) {
            jobs.happened(new JobEvent(JOB.id(), kind, start, start, 1, Duration.ZERO, null));
        }
        new LockMeters(registry).waited(Duration.ZERO, true);
        new CallMeters(registry).called(Runnable.class.getMethod("run"), true);

        MeterTables.check("jobs", registry);
    }

    @Test
    void theAlertsFireForJobsTablesAndTheDatabase() throws Exception {
        Optional<Path> promtool = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "promtool"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(promtool.isPresent(), "Prometheus is not installed");
        Process test = new ProcessBuilder(
                        promtool.orElseThrow().toString(), "test", "rules", "src/test/resources/job-alerts-test.yaml")
                .redirectErrorStream(true)
                .start();
        String said = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(test.waitFor()).as(said).isZero();
    }
}
