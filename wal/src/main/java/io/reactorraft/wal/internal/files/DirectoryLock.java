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
 * The lock on the file {@code wal.lock}, which prevents a second log store from opening the directory.
 *
 * <p>The kernel releases the lock when its process ends for any reason, and the lock works across containers that share the disk. The
 * content of the file is only informational.
 *
 * <p>A process loses a POSIX lock when it closes any descriptor of the file. So no other code in the process may even open the lock file.
 * Locked directories are therefore recorded in system properties, which, unlike static fields, all class loaders share.
 */
public final class DirectoryLock implements AutoCloseable {
    static final String FILE = "wal.lock";

    /** The prefix of the system property that is set while this process uses a directory. */
    private static final String IN_USE = "io.reactorraft.wal.in-use:";

    /** Channels of lock files that another log in this process has locked. They stay open, because closing one would release that lock. */
    private static final Queue<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final Path directory;
    private final FileChannel channel;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** Locks an existing directory. Throws {@link StartRefusedException} if it is already in use. */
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

    /** Throws {@link StartRefusedException} if the directory is in use. Keeps no lock, and changes nothing. */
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
        String starting = "that is just starting"; // a process writes its id only after it has recovered the log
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

    /** Writes the process id and host name into the lock file. Called once the log is open, so that a rejected start changes nothing. */
    public void sign() throws IOException {
        String owner = ProcessHandle.current().pid() + " on " + host() + "\n";
        FileRights.restrict(directory.resolve(FILE)); // an earlier release may have used wider permissions
        channel.truncate(0).write(ByteBuffer.wrap(owner.getBytes(StandardCharsets.UTF_8)), 0);
    }

    /** Returns the host name, because a process id is ambiguous if containers share the directory. */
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
            channel.close(); // also releases the lock
        } finally {
            System.clearProperty(IN_USE + directory);
        }
    }
}
