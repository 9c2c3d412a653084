package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** The script {@code run-three} with real processes, started from another directory. */
@FullCampaign
@SuppressWarnings("NullAway.Init") // each test calls start
class RunThreeTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final String REPORT = "Sending the report";

    @TempDir
    Path directory;

    private Process script;

    /** All lines of the script, from the first line on. */
    private Flux<String> output;

    @AfterEach
    void endAll() {
        script.descendants().forEach(ProcessHandle::destroyForcibly);
        script.destroyForcibly();
    }

    @Test
    void theJobGoesOnWithoutTheLeaderAndNothingOutlivesTheScript() throws Exception {
        start(FreePorts.find(6));
        awaitLine(output, "kill -9");
        List<ProcessHandle> started = script.descendants().toList();
        String pid = awaitLine(output, REPORT).replaceFirst("\\[n\\d pid (\\d+)].*", "$1");

        ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
        awaitLine(
                output.skipUntil(line -> line.contains("has exited")).filter(line -> !line.contains(pid + "]")),
                REPORT);

        script.toHandle().destroy(); // unlike Process.destroy, this leaves the output open
        assertThat(awaitExit()).isEqualTo(143);
        assertThat(started).noneMatch(ProcessHandle::isAlive);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aPortInUseIsNamedAtTheEnd() throws Exception {
        List<Integer> ports = FreePorts.find(6);
        try (var taken = new ServerSocket(ports.get(4), 1, InetAddress.getLoopbackAddress())) {
            start(ports);
            awaitLine(output.skipUntil(line -> line.contains("n2 could not start")), ":" + taken.getLocalPort());
            assertThat(awaitExit()).isEqualTo(1);
            assertThat(directory).isEmptyDirectory();
        }
    }

    private void start(List<Integer> ports) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("example.folder"), "run-three")
                .toAbsolutePath()
                .toString());
        Map<String, String> variables = builder.environment();
        variables.put("JAR", Instance.JAR.toString());
        variables.put("JAVA_HOME", Java.home().toString());
        variables.put("TMPDIR", directory.toString());
        variables.put("HTTP_PORTS", ports.get(0) + " " + ports.get(1) + " " + ports.get(2));
        variables.put("RAFT_PORTS", ports.get(3) + " " + ports.get(4) + " " + ports.get(5));
        script = builder.directory(directory.toFile()).redirectErrorStream(true).start();
        output = Flux.fromStream(script.inputReader().lines())
                .doOnNext(System.out::println)
                .subscribeOn(Schedulers.boundedElastic())
                .cache();
    }

    private static String awaitLine(Flux<String> lines, String text) {
        return lines.filter(line -> line.contains(text))
                .next()
                .blockOptional(SOON)
                .orElseThrow(() -> new AssertionError("the script ended without printing: " + text));
    }

    private int awaitExit() throws InterruptedException {
        assertThat(script.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                .as("the script has ended")
                .isTrue();
        return script.exitValue();
    }
}
