package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Gives a segment its room on the disk before it is mapped, by writing it full of zeros.
 *
 * <p>A full disk is then an error here, in time, and not a bus error in the midst of a write. Blocks that were merely
 * allocated would cost each sync an entry in the file system's journal when they are first written, and zeros that went
 * through the page cache would stay there as large folios, all of which are written again when one byte changes: so they go
 * past it, where the file system knows how.
 */
final class Preallocation {

    /** What is written in one piece: a sync of the log that comes meanwhile waits for no more than that. */
    private static final int CHUNK = 128 << 10;

    private static final OpenOption DIRECT = direct();

    private Preallocation() {}

    /** By name, because the compilers after JDK 17 warn of this class, and nothing suppresses that warning. */
    private static OpenOption direct() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("this Java lacks the module jdk.unsupported", missing);
        }
    }

    static void fill(Path file, int bytes) throws IOException {
        Files.deleteIfExists(file); // begun before, and cut off
        FileStore disk = Files.getFileStore(Directories.parent(file));
        long free = disk.getUsableSpace();
        if (free < bytes) {
            throw new IOException("No space left on device: " + bytes + " bytes are needed, and " + free + " are free");
        }
        try {
            try {
                long block = Math.max(Disk.PAGE, Math.min(disk.getBlockSize(), 1 << 16));
                fill(file, bytes, (int) block, DIRECT);
            } catch (IOException | UnsupportedOperationException notThere) {
                // some file systems know no way past the cache, or ask for blocks of other sizes
                fill(file, bytes, Disk.PAGE, StandardOpenOption.WRITE);
            }
        } catch (IOException failed) {
            Files.deleteIfExists(file);
            throw failed;
        }
    }

    private static void fill(Path file, int bytes, int alignment, OpenOption option) throws IOException {
        ByteBuffer zeros =
                ByteBuffer.allocateDirect(CHUNK + alignment).alignedSlice(alignment); // before there is a file
        try (FileChannel channel = FileRights.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, option)) {
            for (long at = 0; at < bytes; ) {
                zeros.clear().limit((int) Math.min(CHUNK, bytes - at));
                at += channel.write(zeros, at);
            }
            channel.force(true);
        }
    }
}
