package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Scans the records of one segment without Chronicle, because recovery trusts only the log's own checksums. Not thread-safe.
 *
 * <p>A segment is a sequence of Chronicle documents (batches of records), each with a 32-bit header and a body. Bit 31 of the header means
 * "not ready", bit 30 marks Chronicle's metadata, and the other bits hold the length. A zero header marks the end of the written data.
 */
final class RecordReader {
    private static final int NOT_READY = 0x8000_0000;
    private static final int METADATA = 0x4000_0000;
    private static final int LENGTH_MASK = 0x3FFF_FFFF;
    private static final int END_OF_FILE = NOT_READY | METADATA;

    /** {@link #findProof} gives up after it has checksummed this many times the size of the file. */
    private static final int CHECKED_TIMES = 16;

    private final RecordChecksum checksum = new RecordChecksum(0);
    private final FileWindow window = new FileWindow();
    private long nextOffset;
    private long closed;
    private long wholeUpTo;
    private long documentEnd;
    private long documentStart;
    private long offset;
    private int length;
    private long number;
    private RecordType type = RecordType.SEGMENT_START;
    private byte flags;
    private int group;
    private String stop = "";
    private boolean endsClean;

    void seed(long seed) {
        checksum.seed(seed);
    }

    void start(FileChannel channel) throws IOException {
        start(channel, 0);
    }

    /** Starts at the document (a batch of records) at the given file offset. */
    void start(FileChannel channel, long document) throws IOException {
        window.attach(channel);
        goTo(document);
    }

    /** Starts at a record inside a document (a batch of records). The document's end is then found by the flag on its last record. */
    void startAtRecord(FileChannel channel, long record) throws IOException {
        start(channel, record);
        window.beginSmall();
        documentEnd = Long.MAX_VALUE;
    }

    /** Starts at the first record of a batch of records that is already in memory. */
    void start(ByteBuffer document, int bytes) {
        window.show(document, bytes);
        goTo(0);
        documentEnd = bytes;
    }

    private void goTo(long document) {
        nextOffset = document;
        documentEnd = document;
        closed = document;
        endsClean = false;
    }

    /**
     * Tries to repair the data at which the scan stopped, in memory, using a {@link RepairNote}. On success, the scan resumes after the
     * last complete document (a batch of records).
     *
     * @param lastRecord the number of the last record that was read
     * @return the repaired bytes, or null if nothing was repaired
     */
    RepairNote.@Nullable Mended mend(FileChannel channel, long seed, long lastRecord) throws IOException {
        RepairNote.Mended mended = new RepairNote(seed).mend(channel, wholeUpTo, lastRecord);
        if (mended != null) {
            window.mend(mended);
            goTo(wholeUpTo);
        }
        return mended;
    }

    /** Advances to the next record. Returns false if there is no valid record, and {@link #stop} then gives the reason. */
    boolean next() throws IOException {
        wholeUpTo = closed; // the caller has accepted the previous record
        while (nextOffset >= documentEnd) {
            if (!nextDocument()) {
                return false;
            }
        }
        String fault = fault(nextOffset, documentEnd);
        if (fault != null) {
            return stop(nextOffset, fault);
        }
        offset = nextOffset;
        nextOffset += RecordLayout.sizeOf(length);
        if (endsDocument()) {
            documentEnd = nextOffset;
            closed = nextOffset;
        }
        return true;
    }

    /** Returns a human-readable reason why the scan stopped. */
    String stop() {
        return stop;
    }

    /** Whether the scan stopped at the end of the written data, and not at invalid data. */
    boolean endsClean() {
        return endsClean;
    }

    /** Records why the caller stops at the current record, which has a valid checksum but does not belong here. */
    void refuse(String why) {
        stop = why;
    }

    /** Returns the offset of the current record, or the offset at which the scan stopped. */
    long offset() {
        return offset;
    }

    /** Returns the file offset of the document (a batch of records) that contains the current record. */
    long documentStart() {
        return documentStart;
    }

    boolean endsDocument() {
        return (flags & RecordLayout.LAST_OF_DOCUMENT) != 0;
    }

    /** Returns the offset just after the current record. */
    long end() {
        return nextOffset;
    }

    long number() {
        return number;
    }

    RecordType type() {
        return type;
    }

    /** For the record of a snapshot: whether the group's log restarts, empty, after the snapshot. */
    boolean logBegins() {
        return (flags & RecordLayout.LOG_BEGINS) != 0;
    }

    /** Returns the group number in the record's header, or 0 if the record belongs to no group. */
    int group() {
        return group;
    }

    /** Returns the payload, which is valid until the reader advances. */
    ByteBuffer payload() {
        return window.slice(offset + RecordLayout.PAYLOAD, length);
    }

    /** Reads only the term and index of the current record, which must be an entry. */
    void entry(EntryHead into) {
        into.read(window, offset + RecordLayout.PAYLOAD, length);
    }

    /**
     * Searches the bytes after {@code from} for a valid record that proves that record {@code lost} was once durable. The first record of a
     * segment is never accepted as proof, because its checksum has no seed.
     *
     * <p>A client's data could imitate many large records, each of which costs a checksum. So the search stops after checksumming
     * {@value #CHECKED_TIMES} times the file size. Recovery then relies on the file {@code wal.mark}, which names the last record known to
     * be durable.
     *
     * @return the offset of that record, or -1 if none was found
     */
    long findProof(long from, long lost) throws IOException {
        long highest = lost + window.fileSize() / RecordLayout.PAYLOAD;
        long toCheck = CHECKED_TIMES * window.fileSize();
        for (long at = (from + 3) & ~3L; window.has(at, RecordLayout.PAYLOAD); at += 4) {
            if (at % Disk.PAGE == 0 && window.isZeroPage(at)) {
                at += Disk.PAGE - RecordLayout.NUMBER - Long.BYTES; // skips record numbers within this page
                continue;
            }
            long candidate = window.getLong(at + RecordLayout.NUMBER);
            if (candidate <= lost || candidate > highest) {
                continue; // the usual case: zeros or stale data
            }
            int unsynced = RecordLayout.unsynced(window.get(at + RecordLayout.FLAGS));
            RecordType found = RecordType.of(window.get(at + RecordLayout.TYPE));
            boolean proof = candidate - 1 - unsynced >= lost
                    && unsynced < RecordLayout.UNSYNCED_MANY
                    && found != null
                    && found != RecordType.SEGMENT_START;
            if (proof) {
                if (fault(at, Long.MAX_VALUE) == null) {
                    return at;
                }
                boolean checked = length >= 0 && at + length <= window.fileSize();
                toCheck -= checked ? RecordLayout.PAYLOAD + length : RecordLayout.PAYLOAD;
                if (toCheck < 0) {
                    return -1;
                }
            }
        }
        return -1;
    }

    private boolean nextDocument() throws IOException {
        long at = (nextOffset + 3) & ~3L;
        if (!window.has(at, SegmentWriter.HEADER)) {
            endsClean = at == window.fileSize(); // the unused space was truncated
            return stop(at, "the file ends");
        }
        int header = window.getInt(at);
        if (header == 0 || header == END_OF_FILE) {
            endsClean = true;
            return stop(at, "nothing more was written");
        }
        if ((header & NOT_READY) != 0) {
            return stop(at, "a write was not finished");
        }
        documentStart = at;
        nextOffset = at + SegmentWriter.HEADER;
        documentEnd = nextOffset + (header & LENGTH_MASK);
        if ((header & METADATA) != 0) {
            nextOffset = documentEnd;
        }
        return true;
    }

    /** Loads the header of the record at {@code at}, and validates the record. Returns the problem, or null if the record is valid. */
    private @Nullable String fault(long at, long limit) throws IOException {
        if (at + RecordLayout.PAYLOAD > limit || !window.has(at, RecordLayout.PAYLOAD)) {
            return "a record is cut short";
        }
        int expected = window.getInt(at + RecordLayout.CRC);
        length = window.getInt(at + RecordLayout.LENGTH);
        number = window.getLong(at + RecordLayout.NUMBER);
        int rest = window.getInt(at + RecordLayout.TYPE);
        byte code = (byte) rest;
        flags = (byte) (rest >>> Byte.SIZE);
        group = rest >>> Short.SIZE;
        if (length < 0 || length > RecordLayout.MAX_PAYLOAD) {
            return "a record has an impossible length";
        }
        int size = RecordLayout.sizeOf(length);
        if (at + size > limit || at + size > window.fileSize()) {
            return "a record is cut short";
        }
        if (!matches(expected, at, code, size)) {
            return "a record does not match its checksum";
        }
        if (!window.has(at, size)) {
            return "a record is cut short";
        }
        RecordType known = RecordType.of(code);
        if (known == null) {
            return "a record has an unknown type";
        }
        type = known;
        return null;
    }

    /** Verifies the checksum in pieces, so that a corrupt length cannot exhaust the memory. */
    private boolean matches(int expected, long at, byte code, int size) throws IOException {
        checksum.begin(code);
        for (int done = 0; done < size; done += FileWindow.STEP) {
            int piece = Math.min(size - done, FileWindow.STEP);
            int unchecked = done == 0 ? RecordLayout.LENGTH : 0; // skips the checksum field
            if (!window.has(at + done, piece)) {
                return false;
            }
            window.update(checksum, at + done + unchecked, piece - unchecked);
        }
        return checksum.value() == expected;
    }

    private boolean stop(long at, String why) {
        offset = at;
        stop = why;
        return false;
    }
}
