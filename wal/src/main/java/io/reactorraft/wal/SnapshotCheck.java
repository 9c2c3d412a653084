package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.snapshots.CheckedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot file, read from its head to its end. Changes nothing, needs no lock: for tools.
 *
 * @param file that was read
 * @param metadata as the file has it, with size and checksum where it is whole; null: not even its head can be read
 * @param fault file, offset and what is wrong there, in one line; null: it is whole
 */
public record SnapshotCheck(
        Path file,
        @Nullable SnapshotMetadata metadata,
        @Nullable String fault) {

    /** All snapshot files of a data directory, oldest first; files that are still being written are none. */
    public static List<SnapshotCheck> all(Path dataDirectory) throws IOException {
        return CheckedFile.all(dataDirectory, SnapshotConfig.defaults().chunkBytes()).stream()
                .map(each -> new SnapshotCheck(each.file(), each.metadata(), each.fault()))
                .toList();
    }
}
