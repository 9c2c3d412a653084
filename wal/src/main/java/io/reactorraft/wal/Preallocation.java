package io.reactorraft.wal;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Gives a segment its room on the disk before it is mapped, by writing it full of zeros.
 *
 * <p>A full disk is then an error here, in time, and not a bus error in the midst of a write. Blocks that were merely
 * allocated would cost each sync an entry in the file system's journal when they are first written, and zeros that went
 * through the page cache would stay there as large folios, all of which are written again when one byte changes: so they go
 * past it, where the file system knows how.
 *
 * <p>An interface for tests, whose disks are full when they want it.
 */
@FunctionalInterface
interface Preallocation {

    Preallocation DISK = Preallocation::fill;

    /** As {@link FileStore#type} names them. */
    Set<String> COPYING_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");

    /** What is written in one piece: a sync of the log that comes meanwhile waits for no more than that. */
    int CHUNK = 128 << 10;

    /** Makes a file of that many bytes, in place of any that is there, and syncs it; after an error none is left. */
    void prepare(Path file, int bytes) throws IOException;

    /**
     * Tells, at each call, how many bytes are free for files that are there already. A file system that copies on write needs new room
     * for each byte that is written again, so a prepared segment promises nothing there. Others always answer {@link Long#MAX_VALUE}.
     */
    default LongSupplier freeRoom(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        return () -> {
            try {
                return COPYING_ON_WRITE.contains(store.type()) ? store.getUsableSpace() : Long.MAX_VALUE;
            } catch (IOException notTold) {
                return Long.MAX_VALUE; // the next write tells what is wrong
            }
        };
    }

    /** The file that is to become {@code segment}. */
    static Path file(Path segment) {
        return SegmentName.with(SegmentName.PREPARED, segment);
    }

    private static void fill(Path file, int bytes) throws IOException {
        Files.deleteIfExists(file); // begun before, and cut off
        FileStore disk = Files.getFileStore(LogDirectory.parent(file));
        long free = disk.getUsableSpace();
        if (free < bytes) {
            throw new IOException("No space left on device: " + bytes + " bytes are needed, and " + free + " are free");
        }
        try {
            try {
                long block = Math.max(SegmentWriter.PAGE, Math.min(disk.getBlockSize(), 1 << 16));
                fill(file, bytes, (int) block, ExtendedOpenOption.DIRECT);
            } catch (IOException | UnsupportedOperationException notThere) {
                // some file systems know no way past the cache, or ask for blocks of other sizes
                fill(file, bytes, SegmentWriter.PAGE, StandardOpenOption.WRITE);
            }
        } catch (IOException failed) {
            Files.deleteIfExists(file);
            throw failed;
        }
    }

    private static void fill(Path file, int bytes, int alignment, OpenOption option) throws IOException {
        ByteBuffer zeros =
                ByteBuffer.allocateDirect(CHUNK + alignment).alignedSlice(alignment); // before there is a file
        try (FileChannel channel = OwnFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, option)) {
            for (long at = 0; at < bytes; ) {
                zeros.clear().limit((int) Math.min(CHUNK, bytes - at));
                at += channel.write(zeros, at);
            }
            channel.force(true);
        }
    }
}
