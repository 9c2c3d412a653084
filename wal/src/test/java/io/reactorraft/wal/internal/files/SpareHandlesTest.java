package io.reactorraft.wal.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.LimitsTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpareHandlesTest {

    @TempDir
    Path directory;

    /** Otherwise a segment that is prepared in the background could take what the log's thread needs to go on. */
    @Test
    void nobodyTakesHandlesBackWhileTheyAreLent() throws IOException {
        try (SpareHandles handles = new SpareHandles(directory)) {
            handles.fill();
            assertThat(open()).isEqualTo(8);

            handles.releaseForWriter();
            handles.fill();
            assertThat(open()).isZero();

            handles.reacquire();
            assertThat(open()).isEqualTo(8);
        }
        assertThat(open()).isZero();
    }

    private long open() throws IOException {
        try (Stream<Path> handles = Files.list(Path.of("/proc/self/fd"))) {
            return handles.map(LimitsTest::target)
                    .filter(file -> file.startsWith(directory.toString()))
                    .count();
        }
    }
}
