package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.SystemErrors;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying one snapshot file completely.
 *
 * @param metadata the file's metadata, or null if its header is unreadable
 * @param fault a description of the damage, with file and offset, or null if the file is intact
 */
public record CheckedFile(
        Path file,
        @Nullable SnapshotMetadata metadata,
        @Nullable String fault) {

    /** Verifies all snapshot files of a data directory, oldest first. Files that are still being written are skipped. */
    public static List<CheckedFile> all(Path dataDirectory, int chunkBytes) throws IOException {
        List<CheckedFile> checks = new ArrayList<>();
        for (Path file : Directories.list(dataDirectory.resolve(SnapshotShelf.DIRECTORY), SnapshotName::isSnapshot)) {
            try {
                checks.add(of(file, chunkBytes));
            } catch (FileSystemException notSeen) {
                checks.add(new CheckedFile(file, null, file + ":0 cannot be read: " + SystemErrors.explain(notSeen)));
            }
        }
        return checks;
    }

    /** Verifies one file. Throws for problems that are not damage: an interrupt, missing permissions, or no free file descriptor. */
    public static CheckedFile of(Path file, int chunkBytes) throws IOException {
        SnapshotMetadata head = null;
        try (SnapshotReader reader = new SnapshotReader(file, chunkBytes)) {
            head = reader.head().getMetadata();
            while (reader.next() != null) {
                // reading verifies every checksum
            }
            return new CheckedFile(file, reader.metadata(), null);
        } catch (NoSuchFileException missing) {
            return new CheckedFile(file, null, file + ":0 is missing");
        } catch (SnapshotDamagedException damaged) {
            return new CheckedFile(file, head, damaged.getMessage());
        } catch (ClosedChannelException | FileSystemException notSeen) {
            throw notSeen;
        } catch (IOException unreadable) {
            return new CheckedFile(file, head, file + ":0 cannot be read (" + unreadable + ")");
        }
    }
}
