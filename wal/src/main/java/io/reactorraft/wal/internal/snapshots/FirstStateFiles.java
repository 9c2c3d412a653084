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
 * Stores the initial state of each state machine, in the format of a snapshot at index 0. Used only on the snapshot store's thread.
 *
 * <p>The files have their own directory. The log does not reference them, so releases up to 0.5 would delete them from the snapshot
 * directory after a rollback.
 */
public final class FirstStateFiles {
    public static final String DIRECTORY = "first-states";

    /** The size of each read and write. It is small, because most initial states are tiny, and a thousand groups may start together. */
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
        this.room = new SnapshotRoom(directory, 0, disk, log); // no reserve, because the group needs the file to start
    }

    /**
     * Starts writing the initial state of one of the group's state machines to a file, which replaces any earlier file once it is finished.
     */
    public SnapshotWriter begin(String groupId, String part) throws IOException {
        if (!Files.isDirectory(directory)) {
            FileRights.createDirectories(directory);
            Directories.sync(root);
        }
        SnapshotMetadata metadata = metadata(groupId, part);
        Files.deleteIfExists(directory.resolve(SnapshotName.of(metadata) + SnapshotName.TEMPORARY_SUFFIX));
        return new SnapshotWriter(room, owner, metadata, CHUNK_BYTES);
    }

    /** Finishes the file with a state machine's initial state. It is durable only after the next {@link #syncNames}. */
    public SnapshotMetadata finish(SnapshotWriter writer) throws IOException {
        hasUnsyncedNames = true;
        return writer.finishFile();
    }

    /** Makes the names of all finished initial-state files durable. Groups that start together share one fsync. */
    public void syncNames() throws IOException {
        if (hasUnsyncedNames) {
            room.disk().sync(() -> Directories.sync(directory));
            hasUnsyncedNames = false;
        }
    }

    /** Whether the state machine's initial state is stored. A file left by an earlier log, with another directory id, is ignored. */
    public boolean has(String groupId, String part) throws IOException {
        Path file = file(groupId, part);
        if (!Files.exists(file)) {
            return false;
        }
        syncNames(); // the start that wrote the file may have been cancelled before its fsync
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

    /** Deletes the files that hold the initial state (the state before the first command) of each of the group's state machines. */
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

    /** Hashes a group id or part name for use in a file name. Names may contain illegal characters, or differ only in case. */
    private static String hash(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }
}
