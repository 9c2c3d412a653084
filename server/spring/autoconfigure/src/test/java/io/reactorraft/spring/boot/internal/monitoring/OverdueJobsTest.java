package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.coordination.CoordinationAdmin.Listing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

class OverdueJobsTest {
    private static final Job JOB = Job.of("invoices.send", Schedule.of("a minute on", after -> after.plusSeconds(60)));

    private final VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();
    private final MockClock clock = new MockClock();
    private final Instant start = Instant.ofEpochMilli(clock.wallTime());
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private Mono<Listing<JobStatus>> answer = Mono.error(new IllegalStateException("no majority"));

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
        JobStatus.Counts none = new JobStatus.Counts(0, 0, 0, 0, 0, 0, 0);
        Instant due = start.plusSeconds(dueAtSecond);
        answer = Mono.just(new Listing<>(
                List.of(new JobStatus(JOB.id(), "", null, due, paused, false, null, null, start, none)), 1));
    }

    @Test
    void aJobIsOverdueWhileItsFiringDoesNotBeginOrNobodyCanTell() {
        OverdueJobs jobs = new OverdueJobs(registry, Mono.defer(() -> answer));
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
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void theAlertFiresForAJobThatAllInstancesSeeOverdue() throws Exception {
        Optional<Path> promtool = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "promtool"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(promtool.isPresent(), "skipped: Prometheus is not installed");
        Process test = new ProcessBuilder(
                        promtool.orElseThrow().toString(), "test", "rules", "src/test/resources/job-alerts-test.yaml")
                .redirectErrorStream(true)
                .start();
        String said = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(test.waitFor()).as(said).isZero();
    }
}
