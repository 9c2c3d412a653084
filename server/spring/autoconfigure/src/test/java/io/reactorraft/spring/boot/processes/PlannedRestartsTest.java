package io.reactorraft.spring.boot.processes;

import static io.reactorraft.spring.boot.processes.RestartedJobs.BLOCKING;
import static io.reactorraft.spring.boot.processes.RestartedJobs.ELECTED;
import static io.reactorraft.spring.boot.processes.RestartedJobs.LEADER_ONLY;
import static io.reactorraft.spring.boot.processes.RestartedJobs.SESSIONS;
import static io.reactorraft.spring.boot.processes.RestartedJobs.SHEDLOCK;
import static io.reactorraft.spring.boot.processes.RestartedJobs.STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three processes with a ShedLock job, a job with {@code @LeaderOnly("name")} and a blocking lock get SIGTERM while they work, one at a
 * time, and start again. No job runs twice at once, and each goes on while the stopped process is away.
 *
 * <p>{@code -Drestarts=30} sets the restarts of each mode. {@code -Drestarts.longest-gap-millis=2000}, for a quiet machine, also limits the
 * time in which a job runs nowhere.
 */
@Tag("campaign")
class PlannedRestartsTest {
    private static final int RESTARTS = Integer.getInteger("restarts", Campaigns.areFull() ? 30 : 2);

    private static final @Nullable Long LONGEST_GAP_MILLIS = Long.getLong("restarts.longest-gap-millis");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<String> JOBS = List.of(SHEDLOCK, LEADER_ONLY, BLOCKING);

    /** Has the logs of the processes. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Integer> ports = FreePorts.find(3);
    private final Map<String, Process> running = new HashMap<>();
    private final WorkRecorder recorder;

    PlannedRestartsTest() throws IOException {
        recorder = new WorkRecorder();
    }

    @AfterEach
    void stop() throws IOException {
        running.values().forEach(each -> each.destroyForcibly().onExit().join());
        recorder.close();
    }

    @ParameterizedTest(name = "await-termination={0}")
    @ValueSource(booleans = {false, true})
    void twoInstancesNeverRunAJobAtOnceAndNoJobIsLockedOut(boolean awaitTermination) throws Exception {
        for (String id : IDS) {
            start(id, awaitTermination);
        }
        recorder.await(
                "all have started", LIMIT, () -> recorder.runs(STARTED) == IDS.size() && recorder.runs(ELECTED) > 0);
        awaitEachJob("at first");
        recorder.takeLongestGaps(JOBS);

        Map<String, Duration> longest = new TreeMap<>();
        for (int restart = 0; restart < RESTARTS; restart++) {
            String id = next(restart);
            stopDuring(restart % 2 == 0 ? SHEDLOCK : BLOCKING, id);
            assertNoSession(id);
            awaitEachJob("while " + id + " is away");
            int starts = recorder.runs(STARTED);
            start(id, awaitTermination);
            recorder.await(id + " is back", LIMIT, () -> recorder.runs(STARTED) > starts);
            awaitEachJob("once " + id + " is back");

            Map<String, Duration> gaps = recorder.takeLongestGaps(JOBS);
            System.out.printf("restart %d, of %s: longest gaps %s%n", restart + 1, id, gaps);
            gaps.forEach((job, gap) -> longest.merge(job, gap, (one, other) -> Collections.max(List.of(one, other))));
            assertThat(recorder.overlaps(JOBS)).as("logs in %s", directory).isEmpty();
        }
        System.out.printf("await-termination=%b, %d restarts: longest gaps %s%n", awaitTermination, RESTARTS, longest);
        if (LONGEST_GAP_MILLIS != null) {
            assertThat(Collections.max(longest.values()))
                    .as("the longest of %s; logs in %s", longest, directory)
                    .isLessThanOrEqualTo(Duration.ofMillis(LONGEST_GAP_MILLIS));
        }
    }

    /** The instance that has the named leadership, then the leader of the group, then any. */
    private String next(int restart) {
        return switch (restart % 3) {
            case 0 -> recorder.latest(LEADER_ONLY);
            case 1 -> recorder.latest(ELECTED);
            default -> IDS.get(restart / 3 % IDS.size());
        };
    }

    private void stopDuring(String job, String id) throws InterruptedException {
        int runs = recorder.runs(job);
        recorder.await(
                id + " begins the job " + job,
                LIMIT,
                () -> recorder.runs(job) > runs && recorder.latest(job).equals(id));
        Process process = Objects.requireNonNull(running.get(id));
        process.destroy(); // SIGTERM
        assertThat(process.onExit())
                .as("the end of %s; logs in %s", id, directory)
                .succeedsWithin(LIMIT);
    }

    /** A session that is left behind keeps its locks until it expires. This check of that needs no limit of time. */
    private void assertNoSession(String stopped) throws IOException, InterruptedException {
        String other = IDS.get((IDS.indexOf(stopped) + 1) % IDS.size());
        int reports = recorder.runs(SESSIONS);
        OutputStream question = Objects.requireNonNull(running.get(other)).getOutputStream();
        question.write('?');
        question.flush();
        recorder.await(other + " reports the sessions", LIMIT, () -> recorder.runs(SESSIONS) > reports);
        assertThat(recorder.latest(SESSIONS))
                .as("who has a session; logs in %s", directory)
                .doesNotContain(stopped);
    }

    private void awaitEachJob(String when) throws InterruptedException {
        List<Integer> before = JOBS.stream().map(recorder::runs).toList();
        for (String job : JOBS) {
            int runs = before.get(JOBS.indexOf(job));
            recorder.await(
                    "the job " + job + " runs " + when + "; logs in " + directory,
                    LIMIT,
                    () -> recorder.runs(job) > runs);
        }
    }

    private void start(String id, boolean awaitTermination) throws IOException {
        Process process = new ProcessBuilder(Java.quick()
                        .with("-Xms96m", "-Xmx256m")
                        .running(
                                RestartedJobs.class,
                                "--reactor-raft.id=" + id,
                                "--reactor-raft.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                                        .formatted(ports.get(0), ports.get(1), ports.get(2)),
                                "--reactor-raft.data-dir=" + directory.resolve(id),
                                "--recorder=" + recorder.port(),
                                "--spring.task.scheduling.pool.size=" + JOBS.size(),
                                "--spring.task.scheduling.shutdown.await-termination=" + awaitTermination,
                                "--spring.task.scheduling.shutdown.await-termination-period="
                                        + (awaitTermination ? "60s" : "0s"),
                                "--spring.main.banner-mode=off",
                                "--spring.main.web-application-type=none"))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve(id + ".log").toFile()))
                .start();
        running.put(id, process);
    }
}
