package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real processes take locks, while they are killed and stand still. A recorder outside judges what they do. */
@Tag("campaign")
class LocksOfProcessesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<String> LOCKS = List.of("stock", "orders");
    private static final int FAULTS = 6;

    /** The session of a dead owner, and two elections on a busy machine. */
    private static final Duration LONGEST_PAUSE = LockingProcess.SESSION_TIME.plusSeconds(11);

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Map<String, Process> processes = new TreeMap<>();
    private final Map<String, String> names = new TreeMap<>();
    private final RecorderServer server = new RecorderServer();
    private final Recorder recorder = server.recorder();
    private final List<Integer> ports = FreePorts.find(IDS.size());
    private int starts;

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws IOException {
        processes.values().forEach(Process::destroyForcibly);
        server.close();
    }

    @Test
    void locksKeepTheirPromisesWhileProcessesAreKilledAndPaused() throws Exception {
        SplittableRandom random = new SplittableRandom(Long.getLong("locks.first", 1));
        for (String id : IDS) {
            start(id);
        }
        awaitWrites(IDS);
        for (int fault = 0; fault < FAULTS; fault++) {
            String id = IDS.get(random.nextInt(IDS.size()));
            List<String> others =
                    IDS.stream().filter(other -> !other.equals(id)).toList();
            if (fault % 2 == 0) {
                process(id).destroyForcibly().waitFor();
                awaitWrites(others);
                start(id);
                awaitWrites(IDS);
            } else {
                recorder.standsStill(name(id));
                signal(id, "STOP");
                awaitWrites(others);
                signal(id, "CONT");
                awaitWrites(IDS); // so it has looked at its clock
                recorder.goesOn(name(id));
            }
        }
        assertThat(recorder.violations()).isEmpty();
        LOCKS.forEach(lock -> assertThat(server.longestPause(lock)).as(lock).isLessThan(LONGEST_PAUSE));
    }

    private void start(String id) throws IOException {
        String name = id + "." + ++starts;
        names.put(id, name);
        List<String> command = Java.quick()
                .with(
                        "-Xmx256m",
                        "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED")
                .running(
                        LockingProcess.class,
                        id,
                        name,
                        directory.resolve(id).toString(),
                        String.valueOf(server.port()),
                        members(),
                        String.join(",", LOCKS));
        processes.put(
                id,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(name + ".log").toFile())
                        .start());
    }

    private String members() {
        return IntStream.range(0, IDS.size())
                .mapToObj(i -> IDS.get(i) + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
    }

    /** Each of these processes has each lock once more. */
    private void awaitWrites(List<String> ids) throws Exception {
        for (String id : ids) {
            for (String lock : LOCKS) {
                int before = recorder.accepted(name(id), lock);
                long end = System.nanoTime() + PATIENCE.toNanos();
                while (recorder.accepted(name(id), lock) == before) {
                    assertThat(process(id).isAlive()).as(log(id)).isTrue();
                    assertThat(System.nanoTime())
                            .as("%s waits for '%s'%n%s", id, lock, log(id))
                            .isLessThan(end);
                    TimeUnit.MILLISECONDS.sleep(10);
                }
            }
        }
    }

    private String log(String id) throws IOException {
        return Files.readString(directory.resolve(name(id) + ".log"));
    }

    private void signal(String id, String signal) throws Exception {
        new ProcessBuilder("kill", "-" + signal, String.valueOf(process(id).pid()))
                .start()
                .waitFor();
    }

    private Process process(String id) {
        return Objects.requireNonNull(processes.get(id));
    }

    private String name(String id) {
        return Objects.requireNonNull(names.get(id));
    }
}
