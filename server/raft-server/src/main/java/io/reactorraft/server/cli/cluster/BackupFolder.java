package io.reactorraft.server.cli.cluster;

import io.reactorraft.coordination.internal.store.proto.BackupHeader;
import io.reactorraft.server.backup.BackupReader;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.OwnerOnly;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A folder with the latest backups, which are named by their time. Files with other names, and backups of other clusters, are left alone.
 * The folder is locked against other commands until {@link #close}. Blocks; not thread-safe.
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
        remove(newestFirst(NAME + "\\.part"));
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
     * Removes the cluster's oldest backups once the name of the new one is durable, and returns them. Backups with a later time, which a
     * wrong clock has caused, are neither counted nor removed: it is not known which of the clocks was wrong.
     *
     * @param notices is told if older files stay because they are not known to be of this cluster
     */
    List<Path> finish(Path written, BackupHeader header, Consumer<String> notices) throws IOException {
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) { // Windows opens no folder
            try (FileChannel names = FileChannel.open(folder.toAbsolutePath())) {
                names.force(true);
            }
        }
        List<Path> older = newestFirst(NAME).stream()
                .filter(each -> each.compareTo(written) < 0)
                .toList();
        List<Path> own =
                older.stream().filter(each -> isOfSameCluster(each, header)).toList();
        if (own.size() < older.size()) {
            notices.accept(
                    "backups in " + folder + " that stay, because they are of another cluster or cannot be read: "
                            + (older.size() - own.size()));
        }
        List<Path> surplus = own.stream().skip(keep - 1).toList();
        remove(surplus);
        return surplus;
    }

    /** The name is not enough: clusters may share it, and a cluster that was set up again empty must not displace the earlier backups. */
    private static boolean isOfSameCluster(Path file, BackupHeader header) {
        try (InputStream in = Files.newInputStream(file)) {
            BackupHeader found = new BackupReader(file.toString(), in).header();
            return found.getClusterId().equals(header.getClusterId())
                    && found.getHistoryId().equals(header.getHistoryId());
        } catch (IOException _) {
            return false;
        }
    }

    private List<Path> newestFirst(String name) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(each -> each.getFileName().toString().matches(name))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    private static void remove(List<Path> files) throws IOException {
        for (Path each : files) {
            Files.deleteIfExists(each);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
