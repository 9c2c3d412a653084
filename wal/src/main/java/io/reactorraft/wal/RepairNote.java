package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Parity data that can repair one damaged page at the end of a segment. The note is written on separate pages after the last document
 * (Chronicle's term for a batch of records), and the same fsync makes both durable. The next document overwrites the note. Not thread-safe.
 *
 * <p>A flipped bit in the last batch looks like a write that a power failure interrupted, because no later record proves that the batch was
 * durable, and {@code wal.mark} may lag. With the note, recovery need not distinguish the two cases. An acknowledged batch is recovered
 * completely. An unacknowledged batch may be recovered too, like any other batch that reached the disk.
 *
 * <p>The note covers the pages of the last document, from the start of its first page. That includes earlier small batches on the same
 * page, because each write rewrites the whole page.
 *
 * <p>The parity of a single page would be a copy of that page, so it is XORed with a constant to keep it from looking like records.
 * Releases without notes ignore them, because a segment ends at the first zero header. As in {@link RecordChecksum}, the seed prevents a
 * client's command from imitating a note.
 */
final class RepairNote {

    /** The most bytes that the parity data covers. Batches are split at 1 MiB, so only one large record can exceed this. */
    private static final int MAX_COVERED = (2 << 20) + Disk.PAGE;

    /** The maximum size of the parity data, with its header, that follows a batch of records. */
    static final int MAX_BYTES = 2 * Disk.PAGE;

    private static final long MAGIC = 0x7269_6170_6572_5252L;
    private static final int CHECKED_FROM = 12;
    private static final int HEAD = 36;
    private static final int PAGE = Disk.PAGE;
    private static final long MASK = 0xA5A5_A5A5_A5A5_A5A5L;
    private static final byte[] ZEROS = new byte[PAGE];

    private final RecordChecksum crc;

    /** The XOR of the covered pages. It is a plain array, so that the JIT compiler can vectorise the loop. */
    private final long[] parity = new long[PAGE / Long.BYTES];

    private final long[] words = new long[PAGE / Long.BYTES];

    RepairNote(long seed) {
        this.crc = new RecordChecksum(seed);
    }

    /** The original content of a damaged page, or of its used part, and its offset in the file. */
    record Mended(long offset, ByteBuffer bytes) {}

    /** Returns the offset of the parity data for a batch that ends at {@code end}: the first page boundary after eight bytes of zeros. */
    static long offsetAfter(long end) {
        return (end + 2 * SegmentWriter.HEADER + PAGE - 1) & -PAGE;
    }

    /**
     * Appends the repair note (parity data) to a buffer that holds the covered pages, the last of which must be padded with zeros.
     *
     * @param covered the number of bytes from the start of the buffer to the end of the document (a batch of records)
     * @param start the file offset of the first page
     * @return the position up to which the buffer must be written, a multiple of the page size
     */
    int add(ByteBuffer buffer, int covered, long start, long lastRecord) {
        int at = (int) offsetAfter(covered);
        if (covered > MAX_COVERED) {
            return at;
        }
        int pages = pages(covered);
        int parityAt = at + HEAD + pages * Integer.BYTES;
        int end = parityAt + Math.min(covered, PAGE);
        int whole = at + pages(end - at) * PAGE;
        for (int page = 0; page < pages; page++) {
            buffer.putInt(at + HEAD + page * Integer.BYTES, checksum(buffer, page, covered));
        }
        words(buffer, parityAt).put(parity(buffer, pages));
        buffer.put(end, ZEROS, 0, whole - end);
        buffer.putLong(at, MAGIC)
                .putInt(at + 12, end - at)
                .putLong(at + 16, lastRecord)
                .putLong(at + 24, start)
                .putInt(at + 32, covered);
        buffer.putInt(at + 8, seededChecksum(buffer, at + CHECKED_FROM, end - at - CHECKED_FROM));
        return whole;
    }

    /**
     * Searches the end of a segment for a repair note (parity data), and reconstructs the damaged page from it.
     *
     * @param end the end offset of the last complete document (a batch of records)
     * @param lastRecord the number of the last record that was read
     * @return the repaired page, or null unless a note covers a later record and exactly one page is damaged
     */
    @Nullable
    Mended mend(FileChannel file, long end, long lastRecord) throws IOException {
        for (long at = offsetAfter(end); at <= offsetAfter(end + MAX_COVERED); at += PAGE) {
            ByteBuffer head = FileWindow.read(file, at, HEAD);
            if (head == null) {
                return null;
            }
            long start = head.getLong(24);
            int covered = head.getInt(32);
            boolean isOfLaterRecord = head.getLong(0) == MAGIC
                    && head.getLong(16) > lastRecord
                    && start >= 0
                    && start % PAGE == 0
                    && covered > 0
                    && covered <= MAX_COVERED
                    && offsetAfter(start + covered) == at
                    && head.getInt(12) == HEAD + pages(covered) * Integer.BYTES + Math.min(covered, PAGE);
            if (isOfLaterRecord) {
                ByteBuffer note = FileWindow.read(file, at, head.getInt(12));
                boolean isWhole = note != null
                        && seededChecksum(note, CHECKED_FROM, note.capacity() - CHECKED_FROM) == note.getInt(8);
                ByteBuffer pages = isWhole ? FileWindow.read(file, start, covered) : null;
                if (note != null && pages != null) {
                    return mend(note, pages, start);
                }
            }
        }
        return null;
    }

    private @Nullable Mended mend(ByteBuffer note, ByteBuffer found, long start) {
        int covered = found.capacity();
        int pages = pages(covered);
        ByteBuffer padded = ByteBuffer.allocate((pages + 1) * PAGE).put(found);
        padded.put(pages * PAGE, note, HEAD + pages * Integer.BYTES, Math.min(covered, PAGE));
        int[] damaged = IntStream.range(0, pages)
                .filter(page -> checksum(padded, page, covered) != note.getInt(HEAD + page * Integer.BYTES))
                .toArray();
        if (damaged.length != 1) {
            return null;
        }
        int page = damaged[0];
        padded.put(page * PAGE, ZEROS);
        words(padded, page * PAGE).put(parity(padded, pages + 1));
        boolean isWhole = checksum(padded, page, covered) == note.getInt(HEAD + page * Integer.BYTES);
        return isWhole
                ? new Mended(
                        start + (long) page * PAGE, padded.slice(page * PAGE, Math.min(covered - page * PAGE, PAGE)))
                : null;
    }

    private static int pages(int bytes) {
        return (bytes + PAGE - 1) / PAGE;
    }

    /** Computes the parity of the buffer's first pages. The next call overwrites the result. */
    private long[] parity(ByteBuffer bytes, int pages) {
        LongBuffer all = words(bytes, 0);
        Arrays.fill(parity, MASK);
        for (int page = 0; page < pages; page++) {
            all.get(words);
            for (int i = 0; i < words.length; i++) {
                parity[i] ^= words[i];
            }
        }
        return parity;
    }

    private static LongBuffer words(ByteBuffer bytes, int from) {
        return bytes.slice(from, bytes.capacity() - from)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asLongBuffer();
    }

    private int checksum(ByteBuffer bytes, int page, int covered) {
        return crc.begin(false)
                .update(bytes, page * PAGE, Math.min(covered - page * PAGE, PAGE))
                .value();
    }

    private int seededChecksum(ByteBuffer bytes, int from, int length) {
        return crc.begin(true).update(bytes, from, length).value();
    }
}
