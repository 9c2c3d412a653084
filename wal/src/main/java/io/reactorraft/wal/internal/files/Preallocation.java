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
 * Allocates a segment's disk space before it is mapped, by filling the file with zeros.
 *
 * <p>A full disk then causes an early exception, and not a bus error during a write. Merely reserving the blocks would add a journal update
 * to every fsync that first writes a block. The zeros bypass the page cache if the file system supports direct I/O. Otherwise they would be
 * cached in large units (folios), each of which is rewritten completely when one byte changes.
 */
final class Preallocation {

    /** The size of each write. It limits how long a concurrent fsync of the log has to wait. */
    private static final int CHUNK = 128 << 10;

    private static final OpenOption DIRECT = direct();

    private Preallocation() {}

    /** Returns the option for direct I/O. Uses reflection, because the compiler gives an unsuppressible warning for its class. */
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
        Files.deleteIfExists(file); // left over from an interrupted attempt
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
                // Some file systems do not support direct I/O, or need a different block size.
                fill(file, bytes, Disk.PAGE, StandardOpenOption.WRITE);
            }
        } catch (IOException failed) {
            Files.deleteIfExists(file);
            throw failed;
        }
    }

    private static void fill(Path file, int bytes, int alignment, OpenOption option) throws IOException {
        ByteBuffer zeros =
                ByteBuffer.allocateDirect(CHUNK + alignment).alignedSlice(alignment); // a failure here leaves no file
        try (FileChannel channel = FileRights.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, option)) {
            for (long at = 0; at < bytes; ) {
                zeros.clear().limit((int) Math.min(CHUNK, bytes - at));
                at += channel.write(zeros, at);
            }
            channel.force(true);
        }
    }
}
