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

    /** What a disk may write or not. */
    int PAGE = 4096;

    Disk REAL = new Disk() {};

    /** As {@link FileStore#type} names them. */
    Set<String> COPYING_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");

    /** Makes a file durable. An error means that what reached the disk is unknown. */
    default void sync(Step flush) throws IOException {
        flush.run();
    }

    /** Makes a file of that many bytes, in place of any that is there, and syncs it; after an error none is left. */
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
     * Tells, at each call, how many bytes are free for files that are there already. A file system that copies on write needs new room
     * for each byte that is written again, so a prepared segment promises nothing there. Others always answer {@link Long#MAX_VALUE}.
     */
    default LongSupplier freeSpace(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        return () -> {
            try {
                return COPYING_ON_WRITE.contains(store.type()) ? store.getUsableSpace() : Long.MAX_VALUE;
            } catch (IOException notTold) {
                return Long.MAX_VALUE; // the next write tells what is wrong
            }
        };
    }

    /** Something that is done to a file. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }
}
