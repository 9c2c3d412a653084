package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.console.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopGuardTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Path jar;
    private final StopGuard guard;

    StopGuardTest(@TempDir Path folder) throws IOException {
        jar = Files.writeString(folder.resolve("raft-server.jar"), "one build");
        guard = new StopGuard(jar.toString(), stopped::countDown, new PrintStream(said, true, StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"the next build", ""})
    void aJarThatIsOverwrittenEndsTheServer(String content) throws IOException, InterruptedException {
        Files.writeString(jar, content);
        assertThat(guard.mustHalt(HOUR)).isFalse();
        assertThat(stopped.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(guard.exitCode(ExitCode.DONE)).isEqualTo(ExitCode.REFUSED);
        assertThat(guard.mustHalt(StopGuard.LIMIT_WITHOUT_JAR)).isTrue();
        assertThat(said.toString(StandardCharsets.UTF_8)).containsOnlyOnce("the jar was overwritten");
    }

    @Test
    void aNewFileUnderTheNameOfTheJarEndsNothing() throws IOException {
        Path next = Files.writeString(jar.resolveSibling("next.jar"), "the next build");
        Files.move(next, jar, StandardCopyOption.REPLACE_EXISTING);
        assertThat(guard.mustHalt(HOUR)).isFalse();
        assertThat(guard.mustHalt(HOUR)).isFalse();
        assertThat(guard.exitCode(ExitCode.DONE)).isZero();
    }

    @Test
    void aStopHasATimeLimit() {
        guard.stop();
        assertThat(stopped.getCount()).isZero();
        assertThat(guard.mustHalt(StopGuard.LIMIT.minusMillis(1))).isFalse();
        assertThat(guard.mustHalt(Duration.ofMillis(1))).isTrue();
        assertThat(said.toString(StandardCharsets.UTF_8)).contains("the stop was not done within 25 s");
    }
}
