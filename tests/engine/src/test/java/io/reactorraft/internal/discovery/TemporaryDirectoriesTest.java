package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.SavedState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

class TemporaryDirectoriesTest {

    private static final String ID = "0123456789abcdef";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path parent;

    private Path ofProcess(int pid) throws IOException {
        Path directory = Files.createDirectory(parent.resolve("reactor-raft-" + pid + ".1-" + ID));
        Files.writeString(directory.resolve("owner"), "\n");
        return directory;
    }

    @Test
    void directoriesOfAnEndedMembershipAndOfAKilledProcessAreRemoved() throws IOException {
        Path ofKilled = ofProcess(1);
        Path ofRunning = ofProcess(2);
        Path foreign = Files.createDirectory(parent.resolve("reactor-raft-data"));
        Workspace workspace = new TemporaryDirectories(parent);

        try (FileChannel owner = FileChannel.open(ofRunning.resolve("owner"), StandardOpenOption.WRITE)) {
            owner.lock();
            Path data = Objects.requireNonNull(workspace.create(ID).block(LIMIT));
            Files.writeString(data.resolve("log"), "entries");
            workspace.remove(ID).block(LIMIT);
        }

        assertThat(ofKilled).doesNotExist();
        assertThat(parent.toFile().listFiles()).containsExactlyInAnyOrder(ofRunning.toFile(), foreign.toFile());
    }

    @Test
    void theErrorForADirectoryThatCannotBeMadeSaysWhatToMount() throws IOException {
        Path file = Files.createFile(parent.resolve("file"));

        assertThatThrownBy(() -> new TemporaryDirectories(file).create(ID).block(LIMIT))
                .hasMessageContainingAll(file.toString(), "writable volume");
    }

    /** As on a full volume, the directory can be made and its file cannot: a path has 4,095 characters at most. */
    @EnabledOnOs(OS.LINUX)
    @Test
    void aHalfMadeDirectoryIsRemoved() {
        Path data = Objects.requireNonNull(
                new TemporaryDirectories(parent).create(ID).block(LIMIT));
        int length = 4_095 - data.toString().length() + parent.toString().length() + "/data".length();
        Path deep = parent;
        while (length - deep.toString().length() > 250) {
            deep = deep.resolve("d".repeat(200));
        }
        Path full = deep.resolve("d".repeat(length - deep.toString().length() - 1));

        assertThatThrownBy(() -> new TemporaryDirectories(full).create(ID).block(LIMIT))
                .hasMessageContaining("owner");
        assertThat(full).isEmptyDirectory();
    }

    @Test
    void aStateThatFailsWhileItIsSavedLeavesNoFile() {
        SortedMap<String, Flux<ByteBuffer>> states = new TreeMap<>(Map.of("", Flux.error(new IOException("broken"))));

        assertThatThrownBy(
                        () -> new TemporaryDirectories(parent).save(ID, states).block(LIMIT))
                .hasMessageContaining("broken");
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void aSavedStateRestoresAStateMachine() {
        Words saved = new Words(1);
        IntStream.range(0, 12).forEach(word -> saved.words.add("word " + word));
        SortedMap<String, Flux<ByteBuffer>> states =
                new TreeMap<>(Map.of("", saved.snapshot(), "a", Flux.empty(), "a/b", saved.snapshot()));
        Path file = Path.of(Objects.requireNonNull(
                new TemporaryDirectories(parent).save(ID, states).block(LIMIT)));

        Words restored = new Words(1);
        restored.restore(SavedState.read(file)).block(LIMIT);

        assertThat(restored.words).isEqualTo(saved.words);
        assertThat(SavedState.read(file, "a").count().block(LIMIT)).isZero();
        assertThat(SavedState.read(file, "a/b").count().block(LIMIT)).isEqualTo(12);
        assertThatThrownBy(() -> SavedState.read(file, "c").blockLast(LIMIT)).hasMessageContaining("parts/c/");
    }
}
