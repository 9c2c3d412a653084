package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.snapshots.CheckedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying one snapshot file completely. The check is meant for tools. It changes nothing, and needs no lock.
 *
 * @param file the file that was read
 * @param metadata the file's metadata, including size and checksum if the file is intact, or null if its header is unreadable
 * @param fault a one-line description of the damage, with file and offset, or null if the file is intact
 */
public record SnapshotCheck(
        Path file,
        @Nullable SnapshotMetadata metadata,
        @Nullable String fault) {

    /** Verifies all snapshot files of a data directory, oldest first. Files that are still being written are skipped. */
    public static List<SnapshotCheck> all(Path dataDirectory) throws IOException {
        return CheckedFile.all(dataDirectory, SnapshotConfig.defaults().chunkBytes()).stream()
                .map(each -> new SnapshotCheck(each.file(), each.metadata(), each.fault()))
                .toList();
    }
}
