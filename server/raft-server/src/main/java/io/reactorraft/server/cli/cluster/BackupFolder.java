package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.OwnerOnly;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A folder with the latest backups, which are named by their time. Files with other names are left alone. The folder is locked
 * against other commands until {@link #close}. Blocks; not thread-safe.
 */
final class BackupFolder implements AutoCloseable {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String NAME = "raft-[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z\\.backup";

    private final Path folder;
    private final long keep;
    private final FileChannel lock;

    /** The folder must exist: a missing one may be a disk that is not mounted. */
    BackupFolder(Path folder, long keep) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new RequestFailedException(
                    ExitCode.REFUSED, folder + " is no folder: with --keep, --to names a folder that exists");
        }
        this.folder = folder;
        this.keep = keep;
        this.lock = FileChannel.open(
                folder.resolve(".raft-backup.lock"),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                OwnerOnly.file());
    }

    /**
     * Takes the lock, and returns the name of the next backup. Removes first what a killed command has left.
     */
    Path begin(Instant now) throws IOException {
        if (!tryLock()) {
            throw new RequestFailedException(ExitCode.REFUSED, "another backup is being written into " + folder);
        }
        remove(newestFirst(NAME + "\\.part").stream());
        return folder.resolve("raft-" + TIME.format(now) + ".backup");
    }

    private boolean tryLock() throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException heldInThisProcess) {
            return false;
        }
    }

    /** The size of the latest backup, or zero. */
    long latestBytes() throws IOException {
        List<Path> backups = newestFirst(NAME);
        return backups.isEmpty() ? 0 : Files.size(backups.get(0));
    }

    /**
     * Removes the oldest backups once the name of the new one is durable. Backups with a later time, which a wrong clock has caused, are
     * neither counted nor removed: it is not known which of the clocks was wrong.
     */
    void finish(Path written) throws IOException {
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) { // Windows opens no folder
            try (FileChannel names = FileChannel.open(folder.toAbsolutePath())) {
                names.force(true);
            }
        }
        remove(newestFirst(NAME).stream()
                .filter(each -> each.compareTo(written) < 0)
                .skip(keep - 1));
    }

    private List<Path> newestFirst(String name) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(each -> each.getFileName().toString().matches(name))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    private static void remove(Stream<Path> files) throws IOException {
        for (Path each : files.toList()) {
            Files.deleteIfExists(each);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
