package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.wal.internal.snapshots.CheckedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What others keep in the directories of a log stays, and is never taken for a part of it. What the log keeps there is private. */
class ForeignFilesTest {

    @TempDir
    Path directory;

    @Test
    void notesCopiesAndFoldersOfTheFileSystemStay() throws IOException {
        Path wal = Files.createDirectories(directory.resolve("wal"));
        Files.createDirectory(wal.resolve("lost+found"));
        write(1);
        Path queue = Objects.requireNonNull(Logs.segments(directory).get(0).getParent());
        Path segment = Logs.segments(directory).get(0);
        Logs.copy(queue, Files.createDirectory(wal.resolve(queue.getFileName() + ".bak")));
        Logs.copy(queue, Files.createDirectory(wal.resolve("20261221")));
        Logs.copy(queue, Files.createDirectories(queue.resolve("before")));
        Files.copy(segment, queue.resolve(segment.getFileName() + ".old"));
        Files.copy(segment, queue.resolve("copy of " + segment.getFileName()));
        Files.writeString(wal.resolve("README"), "notes");
        Files.writeString(queue.resolve("notes.old"), "notes");
        Files.writeString(directory.resolve("notes.txt"), "notes");
        Set<Path> foreign = foreign(wal);

        write(2);
        ChronicleLogStore store = Logs.open(directory);
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 2)).block(Logs.SOON);
        store.compact(Logs.GROUP, 2).block(Logs.SOON);
        Logs.close(store);
        write(3);

        assertThat(foreign).hasSizeGreaterThan(6);
        assertThat(foreign(wal)).containsAll(foreign);
        assertThat(LogInspection.of(directory).damage()).isNull();
    }

    @Test
    void whatIsNoSnapshotStaysBesideSnapshots() throws IOException {
        Path snapshots = Files.createDirectories(directory.resolve("snapshots"));
        Files.createDirectory(snapshots.resolve("lost+found"));
        Path notes = Files.writeString(snapshots.resolve("mine.snapshot.temporary"), "notes");
        Path folder = Files.createDirectory(snapshots.resolve("00000000000000000007-0123456789abcdef.snapshot"));
        ChronicleLogStore log = Logs.open(directory);
        FileSnapshotStore store = new FileSnapshotStore();

        store.open(directory, new Owner("c1", "n1", ByteString.EMPTY), log).block(Logs.SOON);

        assertThat(notes).exists();
        assertThat(folder).exists();
        assertThat(CheckedFile.all(directory, SnapshotConfig.defaults().chunkBytes()))
                .isEmpty();
        store.close().block(Logs.SOON);
        Logs.close(log);
    }

    @Test
    void onlyTheOwnerMayReadTheLog() throws IOException {
        Path data = directory.resolve("data");
        ChronicleLogStore log = Logs.open(data);
        Logs.append(log, Logs.entries(1, 100, 10_000));
        FileSnapshotStore store = new FileSnapshotStore();
        store.open(data, new Owner("c1", "n1", ByteString.EMPTY), log).block(Logs.SOON);

        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.toList())
                    .hasSizeGreaterThan(6)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .as(file.toString())
                            .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------"));
        }
        store.close().block(Logs.SOON);
        Logs.close(log);
    }

    private void write(long index) {
        ChronicleLogStore store = Logs.open(directory);
        Logs.append(store, Logs.entries(index, index, 40));
        Logs.close(store);
    }

    /** Everything below that is not where the log puts its files. */
    private static Set<Path> foreign(Path wal) throws IOException {
        try (Stream<Path> files = Files.walk(wal)) {
            return new TreeSet<>(files.filter(file -> !file.equals(wal))
                    .filter(file -> !wal.relativize(file)
                                    .toString()
                                    .matches("[0-9]{8}(/[0-9]{8}-[0-9]{2}F.cq4|/metadata.cq4t)?")
                            || file.toString().contains("20261221"))
                    .toList());
        }
    }
}
