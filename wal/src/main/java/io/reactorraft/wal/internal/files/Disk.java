package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The disk operations that the log and the snapshots use. Tests override them to simulate a disk that fails or is full.
 */
public interface Disk {

    /** The page size. After a power failure, each page of a write may or may not have reached the disk. */
    int PAGE = 4096;

    Disk REAL = new Disk() {};

    boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

    /** The copy-on-write file systems, by their {@link FileStore#type}. */
    Set<String> COPYING_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");

    /** Runs an fsync. After an error, it is unknown which data reached the disk. */
    default void sync(Step flush) throws IOException {
        flush.run();
    }

    /**
     * Whether {@code MappedByteBuffer.force} is enough to survive a power failure. On macOS it leaves the pages in the drive's cache, which
     * only {@code FileChannel.force} flushes. Linux is spared that call, because it would also write Chronicle's first page each time.
     */
    default boolean syncsMappingsDurably() {
        return IS_LINUX;
    }

    /** Preallocates and fsyncs a file of the given size, replacing any existing file. After an error, no file remains. */
    default void prepare(Path file, int bytes) throws IOException {
        Preallocation.fill(file, bytes);
    }

    default long usableBytes(Path directory) throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }

    default long totalBytes(Path directory) throws IOException {
        return Files.getFileStore(directory).getTotalSpace();
    }

    /**
     * Returns a supplier of the space that is available for overwriting existing files. A copy-on-write file system needs new space for
     * every overwrite, so preallocation reserves nothing there. On other file systems, the supplier returns {@link Long#MAX_VALUE}.
     */
    default LongSupplier freeSpace(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        return () -> {
            try {
                return COPYING_ON_WRITE.contains(store.type()) ? store.getUsableSpace() : Long.MAX_VALUE;
            } catch (IOException notTold) {
                return Long.MAX_VALUE; // the next write reports the problem
            }
        };
    }

    /** A file operation. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }
}
