package io.reactorraft.server.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class PipeReaderTest {

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aClosedReaderOfAPipeIsDetectedWithoutAWrite(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        // Each end waits for the other one to be opened.
        CompletableFuture<FileInputStream> reading = CompletableFuture.supplyAsync(() -> open(pipe));
        try (FileOutputStream writing = new FileOutputStream(pipe.toFile())) {
            assertThat(PipeReader.hasGone(writing.getFD())).isFalse();
            reading.get().close();
            assertThat(PipeReader.hasGone(writing.getFD())).isTrue();
        }
    }

    private static FileInputStream open(Path pipe) {
        try {
            return new FileInputStream(pipe.toFile());
        } catch (java.io.FileNotFoundException missing) {
            throw new java.io.UncheckedIOException(missing);
        }
    }
}
