package io.reactorraft.spring.boot.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes are restarted one after another, as a deployment does it, while a job of the leader runs all the time. */
@FullCampaign
class RollingRestartTest {
    private static final long MOST_PAUSE_MILLIS = 2000;

    @TempDir
    Path directory;

    private final Map<String, Process> running = new LinkedHashMap<>();

    private record Line(String what, String id, long millis) {}

    @AfterEach
    void stop() {
        running.values().forEach(each -> each.destroyForcibly().onExit().join());
    }

    @Test
    void theJobNeverRunsTwiceAndNeverPausesForLong() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        String members =
                "n1=localhost:%d,n2=localhost:%d,n3=localhost:%d".formatted(ports.get(0), ports.get(1), ports.get(2));
        for (String id : List.of("n1", "n2", "n3")) {
            running.put(id, start(id, members));
        }
        Soon.until("all are up", () -> count("up") == 3);
        Soon.until("the job runs", () -> count("begin") > 0);
        for (String id : List.copyOf(running.keySet())) {
            long before = count("up");
            Process old = Objects.requireNonNull(running.get(id));
            old.destroy(); // as SIGTERM
            old.onExit().join();
            running.put(id, start(id, members));
            Soon.until(id + " is back", () -> count("up") > before);
        }
        long runs = count("begin");
        Soon.until("the job goes on", () -> count("begin") > runs);
        assertOneAtATime(
                lines().stream().filter(line -> !line.what.equals("up")).toList());
    }

    private static void assertOneAtATime(List<Line> lines) {
        for (int i = 0; i + 1 < lines.size(); i += 2) {
            Line begin = lines.get(i);
            Line end = lines.get(i + 1);
            assertThat(begin.what + end.what).as("%s", lines).isEqualTo("beginend");
            assertThat(end.id).as("%s", lines).isEqualTo(begin.id);
            if (i + 2 < lines.size()) {
                assertThat(lines.get(i + 2).millis - end.millis).as("%s", lines).isLessThanOrEqualTo(MOST_PAUSE_MILLIS);
            }
        }
        assertThat(lines.stream().map(Line::id).distinct().count())
                .as("%s", lines)
                .isGreaterThan(1);
    }

    private long count(String what) throws IOException {
        return lines().stream().filter(line -> line.what.equals(what)).count();
    }

    private List<Line> lines() throws IOException {
        Path journal = directory.resolve("journal");
        return !Files.exists(journal)
                ? List.of()
                : Files.readAllLines(journal).stream()
                        .map(line -> line.split(" "))
                        .map(parts -> new Line(parts[0], parts[1], Long.parseLong(parts[2])))
                        .toList();
    }

    private Process start(String id, String members) throws IOException {
        return new ProcessBuilder(Java.quick()
                        .running(
                                RollingJob.class,
                                "--reactor-raft.id=" + id,
                                "--reactor-raft.members=" + members,
                                "--reactor-raft.data-dir=" + directory.resolve(id),
                                "--journal=" + directory.resolve("journal"),
                                "--spring.main.web-application-type=none"))
                .redirectErrorStream(true)
                .redirectOutput(new File(directory.toFile(), id + ".log"))
                .start();
    }
}
