package io.reactorraft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockLoadTest {
    private static final Duration WINDOW = Duration.ofMillis(300);

    @TempDir
    Path folder;

    @Test
    void aThreadThatKeepsGettingTheLockMakesOneHandoverAtMost() throws Exception {
        assertThat(load("handover").run(1, Duration.ZERO, WINDOW, () -> {}).operations())
                .isLessThanOrEqualTo(1);
    }

    @Test
    void aSecondHolderEndsTheRun() throws Exception {
        LockLoad load = load("handover");
        Files.write(folder.resolve("witness"), new byte[] {7}, StandardOpenOption.WRITE);

        assertThatThrownBy(() -> load.run(1, Duration.ZERO, Duration.ofMinutes(1), () -> {}))
                .hasMessageContaining("two threads held the lock at once");
    }

    private LockLoad load(String kind) throws IOException {
        Contender.Locks local = name -> Contender.Mutex.of(new ReentrantLock());
        return new LockLoad(local, new Place(0, List.of(), folder), kind);
    }
}
