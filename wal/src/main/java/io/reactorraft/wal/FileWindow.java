package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A sliding window over a file. It uses plain reads instead of a memory mapping, so a damaged or truncated file causes an exception and not
 * a crash. Not thread-safe.
 */
final class FileWindow {

    /** The size of one read, unless a record is larger. It is small enough to stay in the CPU cache until it has been parsed. */
    static final int STEP = 128 << 10;

    /** A buffer that was enlarged for a big record is kept for reuse up to this size. */
    private static final int HELD = 4 << 20;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(Disk.PAGE);

    private ByteBuffer buffer = direct(STEP);
    private @Nullable FileChannel channel;
    private long fileSize;
    private int step = STEP;
    private long start;
    private long end;
    private RepairNote.@Nullable Mended mended;

    /** Switches to a file and reads its current size. It may be the same file again, which may have grown. */
    void attach(FileChannel other) throws IOException {
        channel = other;
        fileSize = other.size();
        start = 0;
        end = 0;
        mended = null;
        step = STEP;
    }

    /** Starts with small reads and doubles their size, because the caller may need only one small record. */
    void beginSmall() {
        step = Disk.PAGE / 2;
    }

    /** Reads from the given buffer instead of a file. */
    void show(ByteBuffer bytes, int length) {
        buffer = bytes;
        start = 0;
        end = length;
        fileSize = end;
    }

    /** Overlays the file's content with repaired bytes, without changing the file. */
    void mend(RepairNote.Mended bytes) {
        mended = bytes;
        end = start; // invalidates the window
    }

    /** Returns the size that the file had when it was attached. */
    long fileSize() {
        return fileSize;
    }

    /** Loads {@code length} bytes at {@code offset} into the window. Returns false if the file is too short. */
    boolean has(long offset, int length) throws IOException {
        if (offset < start || offset + length > end) {
            move(offset, length);
        }
        return offset + length <= end;
    }

    int getInt(long offset) {
        return buffer.getInt((int) (offset - start));
    }

    long getLong(long offset) {
        return buffer.getLong((int) (offset - start));
    }

    byte get(long offset) {
        return buffer.get((int) (offset - start));
    }

    /** Whether a complete page of zeros starts at the offset. */
    boolean isZeroPage(long offset) throws IOException {
        if (!has(offset, ZEROS.capacity())) {
            return false;
        }
        int at = (int) (offset - start);
        boolean zero = buffer.limit(at + ZEROS.capacity()).position(at).equals(ZEROS);
        buffer.clear();
        return zero;
    }

    /** Returns a view of the bytes, which is valid until the window moves. */
    ByteBuffer slice(long offset, int length) {
        return buffer.slice((int) (offset - start), length).order(ByteOrder.LITTLE_ENDIAN);
    }

    void update(RecordChecksum checksum, long offset, int length) {
        checksum.update(buffer, (int) (offset - start), length);
    }

    private void move(long offset, int length) throws IOException {
        FileChannel file = channel;
        if (file == null || offset + length > fileSize) {
            return;
        }
        if (buffer.capacity() < Math.max(length, STEP) || buffer.capacity() > HELD) {
            buffer = direct(length <= STEP ? STEP : Math.max(length, HELD));
        }
        start = offset;
        fill(buffer.clear().limit(Math.max(length, step)), file, offset);
        step = Math.min(2 * step, STEP);
        end = offset + buffer.position();
        buffer.clear();
        showMended();
    }

    private void showMended() {
        RepairNote.Mended bytes = mended;
        if (bytes != null) {
            long from = Math.max(start, bytes.offset());
            long to = Math.min(end, bytes.offset() + bytes.bytes().capacity());
            for (long at = from; at < to; at++) {
                buffer.put((int) (at - start), bytes.bytes().get((int) (at - bytes.offset())));
            }
        }
    }

    /** Reads {@code length} bytes at {@code offset}, or returns null if the file is too short. */
    static @Nullable ByteBuffer read(FileChannel file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        fill(bytes, file, offset);
        return bytes.hasRemaining() ? null : bytes.clear();
    }

    /** Writes the remaining bytes of the buffer. {@code offset} is the file position that corresponds to index 0 of the buffer. */
    static void write(ByteBuffer bytes, FileChannel file, long offset) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes, offset + bytes.position());
        }
    }

    private static void fill(ByteBuffer empty, FileChannel file, long offset) throws IOException {
        while (empty.hasRemaining() && file.read(empty, offset + empty.position()) >= 0) {
            // read until the buffer is full or the file ends
        }
    }

    private static ByteBuffer direct(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
