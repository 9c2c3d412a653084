package io.reactorraft.wal.internal.files;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The lock on the file {@code wal.lock}, which keeps a second store from opening the directory.
 *
 * <p>The kernel's lock ends with its process, however that ends, and holds across containers that share the disk. What the
 * file says is for people alone.
 *
 * <p>A POSIX lock is lost as soon as its process closes any descriptor of the file. So within a process nobody may even open the
 * file of a directory that is in use. The system properties say which are: they are the one place that all class loaders share,
 * and each loader has a copy of this class.
 */
public final class DirectoryLock implements AutoCloseable {
    static final String FILE = "wal.lock";

    /** The name of the system property that is set while this process uses a directory. */
    private static final String IN_USE = "io.reactorraft.wal.in-use:";

    /** Channels that must never be closed, as that would give up the lock of a log that knows nothing of the property. */
    private static final Queue<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final Path directory;
    private final FileChannel channel;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** Takes the directory, which exists, or refuses. */
    public static DirectoryLock acquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (System.getProperties().putIfAbsent(IN_USE + real, "") != null) {
            throw new StartRefusedException(
                    Kind.LOCKED, directory + " is in use by another log in this process; give each node its own");
        }
        try {
            return lock(real);
        } catch (IOException | RuntimeException refused) {
            System.clearProperty(IN_USE + real);
            throw refused;
        }
    }

    /** Refuses where somebody has the directory; takes and changes nothing. */
    public static void checkFree(Path directory) throws IOException {
        Path real = directory.toRealPath();
        Path file = real.resolve(FILE);
        if (System.getProperty(IN_USE + real) != null) {
            throw new StartRefusedException(Kind.LOCKED, directory + " is in use by this process; stop it first");
        }
        if (Files.exists(file)) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
                    FileLock shared = channel.tryLock(0, Long.MAX_VALUE, true)) {
                if (shared == null) {
                    throw inUse(directory, file);
                }
            }
        }
    }

    private static StartRefusedException inUse(Path directory, Path file) throws IOException {
        String starting = "that is just starting"; // it signs the file once it has read its log back
        String owner = Files.readString(file)
                .lines()
                .findFirst()
                .map(last -> last + ", or by one " + starting)
                .orElse(starting);
        return new StartRefusedException(
                Kind.LOCKED, directory + " is in use by process " + owner + "; stop it, or use another directory");
    }

    private static DirectoryLock lock(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        FileChannel channel =
                FileRights.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException elsewhere) {
            NEVER_CLOSED.add(channel);
            throw new StartRefusedException(
                    Kind.LOCKED,
                    directory + " is in use by another log in this process; give each node its own",
                    elsewhere);
        }
        if (lock == null) {
            channel.close();
            throw inUse(directory, file);
        }
        return new DirectoryLock(directory, channel);
    }

    /** Writes down, for people, who has the directory now: once it is opened, as a refusal changes nothing. */
    public void sign() throws IOException {
        String owner = ProcessHandle.current().pid() + " on " + host() + "\n";
        FileRights.restrict(directory.resolve(FILE)); // an earlier version may have made it
        channel.truncate(0).write(ByteBuffer.wrap(owner.getBytes(StandardCharsets.UTF_8)), 0);
    }

    /** A process id says little where containers share a directory. */
    private static String host() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException elsewhere) {
            return "this host";
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close(); // which gives up the lock
        } finally {
            System.clearProperty(IN_USE + directory);
        }
    }
}
