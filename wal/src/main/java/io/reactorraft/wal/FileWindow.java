package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of a file in memory, moved along as it is walked. Plain reads, no mapping: a damaged or shrinking file is an
 * error here, not a crash.
 *
 * <p>Not thread-safe.
 */
final class FileWindow {

    /** What is read at once, unless a record is larger: what stays in a core's cache until it has been looked at. */
    static final int STEP = 128 << 10;

    /** Room for records that are larger is kept up to this. */
    private static final int HELD = 4 << 20;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(Disk.PAGE);

    private ByteBuffer buffer = direct(STEP);
    private @Nullable FileChannel channel;
    private long fileSize;
    private int step = STEP;
    private long start;
    private long end;
    private RepairNote.@Nullable Mended mended;

    /** Looks at another file, or again at this one, which may have grown. */
    void attach(FileChannel other) throws IOException {
        channel = other;
        fileSize = other.size();
        start = 0;
        end = 0;
        mended = null;
        step = STEP;
    }

    /** Reads little at first, and more with each move: the walk may end after one small record. */
    void beginSmall() {
        step = Disk.PAGE / 2;
    }

    /** Looks at so many bytes that are in memory. */
    void show(ByteBuffer bytes, int length) {
        buffer = bytes;
        start = 0;
        end = length;
        fileSize = end;
    }

    /** Shows these bytes in place of those of the file. */
    void mend(RepairNote.Mended bytes) {
        mended = bytes;
        end = start; // what was read is to be read again
    }

    /** As it was when the file was attached. */
    long fileSize() {
        return fileSize;
    }

    /** Whether the file has {@code length} bytes at {@code offset}; they are then in the window. */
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

    /** Whether there is a whole page, of nothing but zeros. */
    boolean isZeroPage(long offset) throws IOException {
        if (!has(offset, ZEROS.capacity())) {
            return false;
        }
        int at = (int) (offset - start);
        boolean zero = buffer.limit(at + ZEROS.capacity()).position(at).equals(ZEROS);
        buffer.clear();
        return zero;
    }

    /** Those bytes, valid until the window moves. */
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

    /** So many bytes of a file; null where it ends before. */
    static @Nullable ByteBuffer read(FileChannel file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        fill(bytes, file, offset);
        return bytes.hasRemaining() ? null : bytes.clear();
    }

    /** Writes what remains of a buffer whose first byte belongs at {@code offset}. */
    static void write(ByteBuffer bytes, FileChannel file, long offset) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes, offset + bytes.position());
        }
    }

    private static void fill(ByteBuffer empty, FileChannel file, long offset) throws IOException {
        while (empty.hasRemaining() && file.read(empty, offset + empty.position()) >= 0) {
            // until the buffer is full or the file ends
        }
    }

    private static ByteBuffer direct(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
