package io.reactorraft.internal.discovery;

import io.reactorraft.internal.state.BackupFile;
import io.reactorraft.internal.state.Folders;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The {@link Workspace} on a real file system. It gives each membership a new temporary directory, and keeps all files
 * of an instance below one parent directory:
 *
 * <pre>
 *   reactor-raft-PROCESS-ID/owner        locked while the membership lasts
 *   reactor-raft-PROCESS-ID/data/        the log and the snapshots
 *   reactor-raft-saved-ID-….zip          a saved state, which is not removed
 * </pre>
 *
 * <p>PROCESS is the pid with the start time of the process, and ID is the id of the membership.
 *
 * <p>A killed process leaves its directory behind, so a container that keeps restarting would fill its volume. The
 * operating system frees the lock of a dead process. So each new membership removes those directories of the same user
 * whose lock is free.
 *
 * <p><b>Threads.</b> Any. The work is done on {@link RaftSchedulers#blocking}.
 */
public final class TemporaryDirectories implements Workspace {

    private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectories.class);

    private static final String PREFIX = "reactor-raft-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]+\\.[0-9]+-[0-9a-f]{16}");
    private static final String OWNER = "owner";

    private final Path parent;
    private final String ownPrefix;

    /** The open channel that holds the lock of each owner file, by the id of the membership. */
    private final Map<String, FileChannel> locks = new ConcurrentHashMap<>();

    /** Creates no file yet. A missing {@code parent} is created on first use, and null means {@code java.io.tmpdir}. */
    public TemporaryDirectories(@Nullable Path parent) {
        this.parent = (parent == null ? Path.of(System.getProperty("java.io.tmpdir")) : parent).toAbsolutePath();
        // The name includes the start time, because a restarted container has the same pid.
        ProcessHandle process = ProcessHandle.current();
        long started = process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        this.ownPrefix = PREFIX + process.pid() + "." + started + "-";
    }

    @Override
    public Mono<Path> create(String id) {
        return Mono.fromCallable(() -> createNow(id))
                // The node tries again each second, and must not leave an open file behind each time.
                .onErrorResume(error -> remove(id).onErrorComplete().then(Mono.error(error)))
                .onErrorMap(
                        IOException.class,
                        error -> new StartRefusedException(
                                StartRefusedException.Kind.UNWRITABLE,
                                "cannot make a temporary directory in " + parent + " (" + error
                                        + "): mount a writable volume there, such as an emptyDir, or set another data directory",
                                error))
                .subscribeOn(RaftSchedulers.blocking());
    }

    private Path createNow(String id) throws IOException {
        if (!Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        Path directory = parent.resolve(ownPrefix + id);
        if (parent.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectory(directory);
        }
        // Leftovers may have filled the disk, so they are removed before the first byte is written.
        removeLeftovers(Files.getOwner(directory));
        FileChannel owner =
                FileChannel.open(directory.resolve(OWNER), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        locks.put(id, owner);
        owner.lock();
        // This byte tells other processes that the lock has been taken.
        owner.write(ByteBuffer.wrap(new byte[] {'\n'}));

        return Files.createDirectory(directory.resolve("data"));
    }

    /**
     * Removes the directories of killed processes. The directories of this process are not even checked, because
     * closing any channel to a file releases the process's lock on that file.
     */
    private void removeLeftovers(UserPrincipal user) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path each : all) {
                String name = each.getFileName().toString();
                if (NAME.matcher(name).matches() && !name.startsWith(ownPrefix)) {
                    removeIfAbandoned(each, user);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            LOG.warn("cannot look for directories of killed processes in {}: {}", parent, unreadable.toString());
        }
    }

    private static void removeIfAbandoned(Path directory, UserPrincipal user) {
        try {
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(directory).equals(user)) {
                return;
            }
            try (FileChannel owner = FileChannel.open(directory.resolve(OWNER), StandardOpenOption.WRITE)) {
                // An empty file may belong to a living process that is just about to lock it.
                if (owner.size() == 0 || owner.tryLock() == null) {
                    return;
                }
            }
            Folders.delete(directory);
            LOG.info("removed {}, which a killed process had left behind", directory);
        } catch (IOException | UncheckedIOException | OverlappingFileLockException inUse) {
            LOG.debug("leaves {} alone: {}", directory, inUse.toString());
        }
    }

    @Override
    public Mono<Void> remove(String id) {
        return Mono.<Void>fromCallable(() -> {
                    Path directory = parent.resolve(ownPrefix + id);
                    FileChannel owner = locks.remove(id);
                    try (owner) {
                        Folders.delete(directory.resolve("data"));
                    }
                    Folders.delete(directory);
                    return null;
                })
                .subscribeOn(RaftSchedulers.blocking());
    }

    @Override
    public Mono<String> save(String id, SortedMap<String, Flux<ByteBuffer>> states) {
        return BackupFile.write(parent, PREFIX + "saved-" + id + "-", states).map(Path::toString);
    }
}
