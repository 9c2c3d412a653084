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
 * Parity data with which one damaged page at the end of a segment can be repaired. It is written after the last
 * document, in pages of its own, and made durable by the same sync. The next document overwrites it.
 *
 * <p>A flipped bit in the last batch looks like a write that a power cut tore: nothing follows that proves the batch durable, and
 * {@code wal.mark} may lag. With the note nobody has to know which it was. An acknowledged batch is read back whole. One that was
 * never acknowledged may be read back too, as any that reached the disk.
 *
 * <p>The note covers the pages on which the last document stands, from the beginning of the first one: small batches share a page,
 * which each of them writes again.
 *
 * <p>The parity of a single page is a copy. The constant keeps it from looking like records. Format 1 ends a segment at the first
 * header of zeros, so a version that knows no notes passes over them. The seed keeps a command from holding bytes that look like a
 * note, as with {@link RecordChecksum}. Not thread-safe.
 */
final class RepairNote {

    /** Longer documents have none: a batch is closed at 1 MiB, so these hold one large record. */
    private static final int MAX_COVERED = (2 << 20) + Disk.PAGE;

    /** What a note takes at most. */
    static final int MAX_BYTES = 2 * Disk.PAGE;

    private static final long MAGIC = 0x7269_6170_6572_5252L;
    private static final int CHECKED_FROM = 12;
    private static final int HEAD = 36;
    private static final int PAGE = Disk.PAGE;
    private static final long MASK = 0xA5A5_A5A5_A5A5_A5A5L;
    private static final byte[] ZEROS = new byte[PAGE];

    private final RecordChecksum crc;

    /** Arrays, as the compiler then works on many words at once. */
    private final long[] parity = new long[PAGE / Long.BYTES];

    private final long[] words = new long[PAGE / Long.BYTES];

    RepairNote(long seed) {
        this.crc = new RecordChecksum(seed);
    }

    /**
     * A page, or what is used of the last one, as it was written.
     *
     * @param offset in the file
     */
    record Mended(long offset, ByteBuffer bytes) {}

    /** Where the note after {@code end} lies: on the page after that with the last byte and the zeros after it. */
    static long offsetAfter(long end) {
        return (end + 2 * SegmentWriter.HEADER + PAGE - 1) & -PAGE;
    }

    /**
     * Adds the note to a buffer with the pages that it covers. Zeros fill the last one.
     *
     * @param covered up to the end of the document
     * @param start where the first page is going to stand in the file
     * @return up to where the buffer is to be written, in whole pages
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
     * Mends the end of a segment.
     *
     * @param end of the last document that was read whole
     * @param lastRecord the last record that was read
     * @return null where there is no note of a later record, or where not exactly one page is damaged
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

    /** Of the first pages of a buffer; valid until the next call. */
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

    /** Of what is covered on that page. */
    private int checksum(ByteBuffer bytes, int page, int covered) {
        return crc.begin(false)
                .update(bytes, page * PAGE, Math.min(covered - page * PAGE, PAGE))
                .value();
    }

    private int seededChecksum(ByteBuffer bytes, int from, int length) {
        return crc.begin(true).update(bytes, from, length).value();
    }
}
