package io.reactorraft.server.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnfinishedTest {

    @TempDir
    Path directory;

    @Test
    void halfAFileIsRemovedAndAWholeOneStays() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        try (Unfinished unfinished = Unfinished.made(file)) {
            unfinished.requireGoingOn();
        }
        assertThat(file).doesNotExist();

        Path part = Files.createFile(directory.resolve("part"));
        try (Unfinished unfinished = Unfinished.made(part)) {
            unfinished.finish(() -> Files.move(part, file));
            Files.createFile(part);
        }
        assertThat(file).exists();
        assertThat(part).as("it is another command's by now").exists();
    }

    @Test
    void onlyFilesAndFoldersThatTheCommandMadeAreRemoved() throws IOException {
        Path made = directory.resolve("made");
        try (Unfinished unfinished = Unfinished.filled(made)) {
            unfinished.requireGoingOn();
            Files.createDirectories(made.resolve("wal/deep"));
        }
        assertThat(made).doesNotExist();

        Path mounted = Files.createDirectories(directory.resolve("mounted/lost+found"));
        try (Unfinished unfinished = Unfinished.filled(directory.resolve("mounted"))) {
            unfinished.requireGoingOn();
            Files.createFile(directory.resolve("mounted/member"));
        }
        assertThat(mounted).exists();
        assertThat(directory.resolve("mounted/member")).doesNotExist();
    }
}
