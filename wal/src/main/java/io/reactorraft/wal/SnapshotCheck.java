package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot file, read from its head to its end. Changes nothing, needs no lock: for tools, and for the store itself.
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
        List<SnapshotCheck> checks = new ArrayList<>();
        for (Path file : LogDirectory.list(dataDirectory.resolve(SnapshotShelf.DIRECTORY), SnapshotName::isSnapshot)) {
            try {
                checks.add(of(file, SnapshotConfig.defaults().chunkBytes()));
            } catch (FileSystemException notSeen) {
                checks.add(new SnapshotCheck(file, null, file + ":0 cannot be read: " + SystemErrors.explain(notSeen)));
            }
        }
        return checks;
    }

    /** Fails where the file could not be looked at: an interrupt, no right to read it, no file handle left. That is no damage. */
    static SnapshotCheck of(Path file, int chunkBytes) throws IOException {
        SnapshotMetadata head = null;
        try (SnapshotReader reader = new SnapshotReader(file, chunkBytes)) {
            head = reader.head().getMetadata();
            while (reader.next() != null) {
                // all of it must be there
            }
            return new SnapshotCheck(file, reader.metadata(), null);
        } catch (NoSuchFileException missing) {
            return new SnapshotCheck(file, null, file + ":0 is missing");
        } catch (SnapshotDamagedException damaged) {
            return new SnapshotCheck(file, head, damaged.getMessage());
        } catch (ClosedChannelException | FileSystemException notSeen) {
            throw notSeen;
        } catch (IOException unreadable) {
            return new SnapshotCheck(file, head, file + ":0 cannot be read (" + unreadable + ")");
        }
    }
}
