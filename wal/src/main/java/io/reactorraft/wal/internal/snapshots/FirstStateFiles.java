package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.proto.SnapshotFileHead;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.FileRights;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * The states that the state machines of a directory began with, each in a file with the format of a snapshot at index 0.
 *
 * <p>The files have a folder of their own. No mark names them, so releases up to 0.5 would remove them from among the snapshots.
 *
 * <p>Used on the store's thread alone.
 */
public final class FirstStateFiles {
    public static final String DIRECTORY = "first-states";

    /** Most first states have a few bytes, and a thousand groups may start at once. */
    private static final int CHUNK_BYTES = 16 << 10;

    private final Path root;
    private final Path directory;
    private final Owner owner;
    private final SnapshotRoom room;
    private boolean hasUnsyncedNames;

    public FirstStateFiles(Path root, Owner owner, LogStore log, Disk disk) {
        this.root = root;
        this.directory = root.resolve(DIRECTORY);
        this.owner = owner;
        this.room = new SnapshotRoom(directory, 0, disk, log); // no reserve: the group cannot begin without the file
    }

    /** Begins a file. It replaces an earlier one once it is finished. */
    public SnapshotWriter begin(String groupId, String part) throws IOException {
        if (!Files.isDirectory(directory)) {
            FileRights.createDirectories(directory);
            Directories.sync(root);
        }
        SnapshotMetadata metadata = metadata(groupId, part);
        Files.deleteIfExists(directory.resolve(SnapshotName.of(metadata) + SnapshotName.TEMPORARY_SUFFIX));
        return new SnapshotWriter(room, owner, metadata, CHUNK_BYTES);
    }

    /** Ends a file. It counts as saved after the next {@link #syncNames}. */
    public SnapshotMetadata finish(SnapshotWriter writer) throws IOException {
        hasUnsyncedNames = true;
        return writer.finishFile();
    }

    /** Makes the names of all finished files durable. Groups that start together share one fsync. */
    public void syncNames() throws IOException {
        if (hasUnsyncedNames) {
            room.disk().sync(() -> Directories.sync(directory));
            hasUnsyncedNames = false;
        }
    }

    /** Whether there is a file. One that an earlier log has left in this directory does not count. */
    public boolean has(String groupId, String part) throws IOException {
        Path file = file(groupId, part);
        if (!Files.exists(file)) {
            return false;
        }
        syncNames(); // The start that wrote the file may have been cancelled before its sync.
        try (SnapshotReader reader = read(groupId, part)) {
            SnapshotFileHead head = reader.head();
            if (head.getFormatVersion() > SnapshotLayout.FORMAT_VERSION) {
                throw new StartRefusedException(
                        StartRefusedException.Kind.NEWER,
                        file + " has format " + head.getFormatVersion() + ": run the version that wrote it");
            }
            return head.getDataId().equals(owner.dataId());
        }
    }

    public SnapshotReader read(String groupId, String part) throws IOException {
        return new SnapshotReader(file(groupId, part), CHUNK_BYTES);
    }

    /** Removes the files of all state machines of the group. */
    public void delete(String groupId) throws IOException {
        String ofGroup = "-" + hash(groupId) + "-";
        List<Path> files = Directories.list(
                directory, file -> String.valueOf(file.getFileName()).contains(ofGroup));
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }

    private Path file(String groupId, String part) {
        return directory.resolve(SnapshotName.of(metadata(groupId, part)));
    }

    private static SnapshotMetadata metadata(String groupId, String part) {
        return SnapshotMetadata.newBuilder()
                .setGroupId(groupId)
                .setSnapshotId(hash(groupId) + "-" + hash(part))
                .build();
    }

    /** Names may hold what a file's name must not, and may differ by case alone. */
    private static String hash(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }
}
