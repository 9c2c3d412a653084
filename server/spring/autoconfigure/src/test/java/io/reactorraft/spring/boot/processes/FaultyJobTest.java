package io.reactorraft.spring.boot.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scheduled job on three instances, of which the one that has it is killed, then paused, then cut off from the others. */
@Tag("campaign")
class FaultyJobTest {
    /** With the default timeout of 1 s, a follower campaigns after 2 s at the latest. */
    private static final Duration ELECTION = Duration.ofSeconds(2);

    private static final Duration LONGEST_PAUSE = RecordedJob.SESSION.plus(ELECTION.multipliedBy(2));

    @TempDir
    Path directory;

    private final Map<String, Process> running = new LinkedHashMap<>();

    @AfterEach
    void stop() {
        running.values().forEach(each -> each.destroyForcibly().onExit().join());
    }

    @Test
    void oneInstanceAtATimeHasTheJobAndItNeverRestsForLong() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        String members =
                "n1=localhost:%d,n2=localhost:%d,n3=localhost:%d".formatted(ports.get(0), ports.get(1), ports.get(2));
        try (JobRecorder recorder = new JobRecorder()) {
            for (String id : List.of("n1", "n2", "n3")) {
                start(id, members, recorder);
            }
            recorder.await(
                    "all are up, and the job runs",
                    () -> recorder.ups() == 3 && !recorder.owner().isEmpty());

            String killed = recorder.owner();
            process(killed).destroyForcibly().onExit().join();
            awaitNext(killed, recorder);
            start(killed, members, recorder);
            recorder.await("it is back", () -> recorder.ups() == 4);

            String paused = recorder.owner();
            signal("STOP", paused);
            awaitNext(paused, recorder);
            signal("CONT", paused);

            String cutOff = recorder.owner();
            Files.createFile(cut(cutOff));
            awaitNext(cutOff, recorder);
            Files.delete(cut(cutOff));

            check(recorder.writes(), paused);
        }
    }

    private static void check(List<JobRecorder.Write> writes, String paused) {
        Map<Long, String> owners = new HashMap<>();
        long last = writes.get(0).nanos();
        long longest = 0;
        for (JobRecorder.Write write : writes) {
            if (write.accepted()) {
                assertThat(owners.computeIfAbsent(write.fence(), fence -> write.id()))
                        .as("the owner of fence %s", write.fence())
                        .isEqualTo(write.id());
                longest = Math.max(longest, write.nanos() - last);
                last = write.nanos();
            } else {
                assertThat(write.id()).as("who wrote too late").isEqualTo(paused); // all others were cancelled in time
            }
        }
        assertThat(owners).hasSizeGreaterThanOrEqualTo(4);
        System.out.printf(
                "%d writes, %d refused, fences %s, longest pause %d ms%n",
                writes.size(),
                writes.stream().filter(write -> !write.accepted()).count(),
                owners,
                Duration.ofNanos(longest).toMillis());
        assertThat(Duration.ofNanos(longest)).as("the longest pause").isLessThanOrEqualTo(LONGEST_PAUSE);
    }

    private static void awaitNext(String former, JobRecorder recorder) throws InterruptedException {
        recorder.await(
                "another one than " + former + " has the job",
                () -> !recorder.owner().equals(former));
    }

    private Process process(String id) {
        return Objects.requireNonNull(running.get(id));
    }

    private void signal(String name, String id) throws IOException, InterruptedException {
        String pid = Long.toString(process(id).pid());
        assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor())
                .isZero();
    }

    private Path cut(String id) {
        return directory.resolve("cut-" + id);
    }

    private void start(String id, String members, JobRecorder recorder) throws IOException {
        running.put(
                id,
                new ProcessBuilder(Java.quick()
                                .running(
                                        RecordedJob.class,
                                        "--reactor-raft.id=" + id,
                                        "--reactor-raft.members=" + members,
                                        "--reactor-raft.data-dir=" + directory.resolve(id),
                                        "--recorder=" + recorder.url(),
                                        "--cut=" + cut(id),
                                        "--spring.main.web-application-type=none"))
                        .redirectErrorStream(true)
                        .redirectOutput(new File(directory.toFile(), id + ".log"))
                        .start());
    }
}
