package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Walks the records of one segment, reading the file itself: recovery trusts checksums of ours, never the state that
 * Chronicle keeps beside them.
 *
 * <p>A segment is a sequence of Chronicle documents, each a header of 32 bits and its body: bit 31 not ready, bit 30
 * metadata of Chronicle's own, below them the length. A zero header is where writing ended. Not thread-safe.
 */
final class RecordReader {
    private static final int NOT_READY = 0x8000_0000;
    private static final int METADATA = 0x4000_0000;
    private static final int LENGTH_MASK = 0x3FFF_FFFF;
    private static final int END_OF_FILE = NOT_READY | METADATA;

    /** So often a search for a proof looks at each byte, on average, before it gives up. */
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

    /** What the checksums of all records but the first one of a segment begin with. */
    void seed(long seed) {
        checksum.seed(seed);
    }

    /** Begins at the first document of a file. */
    void start(FileChannel channel) throws IOException {
        start(channel, 0);
    }

    /** Begins at the document of a file that stands there. */
    void start(FileChannel channel, long document) throws IOException {
        window.attach(channel);
        goTo(document);
    }

    /** Begins at the record of a file that stands there. The last record of its document says where the next one stands. */
    void startAtRecord(FileChannel channel, long record) throws IOException {
        start(channel, record);
        window.beginSmall();
        documentEnd = Long.MAX_VALUE;
    }

    /** Begins at the first record of a document of that length in memory. */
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
     * Mends the place at which the walk ended, if a {@link RepairNote} can, and goes back after the last document that was read whole.
     *
     * @param seed of the log
     * @param lastRecord the last record that was read
     * @return what was mended; null: nothing
     */
    RepairNote.@Nullable Mended mend(FileChannel channel, long seed, long lastRecord) throws IOException {
        RepairNote.Mended mended = new RepairNote(seed).mend(channel, wholeUpTo, lastRecord);
        if (mended != null) {
            window.mend(mended);
            goTo(wholeUpTo);
        }
        return mended;
    }

    /** Moves on to the next record; false where none is, and {@link #stop} then says why. */
    boolean next() throws IOException {
        wholeUpTo = closed; // the record before this one was not refused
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

    /** What ended the walk, for people. */
    String stop() {
        return stop;
    }

    /** Whether the walk ended where writing ended, and not at something broken. */
    boolean endsClean() {
        return endsClean;
    }

    /** Ends the walk at this record, which is whole and yet not what belongs here. */
    void refuse(String why) {
        stop = why;
    }

    /** Of this record; after the walk has ended, of the place where it did. */
    long offset() {
        return offset;
    }

    /** Where in the file the document with this record stands. */
    long documentStart() {
        return documentStart;
    }

    /** Whether this record is the last one of its document. */
    boolean endsDocument() {
        return (flags & RecordLayout.LAST_OF_DOCUMENT) != 0;
    }

    /** One past the last byte of this record. */
    long end() {
        return nextOffset;
    }

    long number() {
        return number;
    }

    RecordType type() {
        return type;
    }

    /** Of a mark: whether the log is empty after it. */
    boolean logBegins() {
        return (flags & RecordLayout.LOG_BEGINS) != 0;
    }

    /** Of the record's head; 0: none. */
    int group() {
        return group;
    }

    /** Valid until the walk goes on. */
    ByteBuffer payload() {
        return window.slice(offset + RecordLayout.PAYLOAD, length);
    }

    /** Reads term and index of the entry that this record is, and nothing else of it. */
    void entry(EntryHead into) {
        into.read(window, offset + RecordLayout.PAYLOAD, length);
    }

    /**
     * Looks for a record after {@code from} which proves that record {@code lost} had been durable, whatever stands
     * between. The first record of a segment is none, as its checksum has no seed.
     *
     * <p>What stands there may be of a client's making, and look like large records without end, each of which costs a
     * checksum. So the search ends when {@value #CHECKED_TIMES} times the file were checked: {@code wal.mark} still knows.
     *
     * @return where it begins; -1: there is none
     */
    long findProof(long from, long lost) throws IOException {
        long highest = lost + window.fileSize() / RecordLayout.PAYLOAD;
        long toCheck = CHECKED_TIMES * window.fileSize();
        for (long at = (from + 3) & ~3L; window.has(at, RecordLayout.PAYLOAD); at += 4) {
            if (at % Disk.PAGE == 0 && window.isZeroPage(at)) {
                at += Disk.PAGE - RecordLayout.NUMBER - Long.BYTES; // the next number is partly on the next page
                continue;
            }
            long candidate = window.getLong(at + RecordLayout.NUMBER);
            if (candidate <= lost || candidate > highest) {
                continue; // nearly always: zeros, or what stood there before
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
            endsClean = at == window.fileSize(); // what was not used was given back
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

    /** Takes on the head of the record at {@code at}. What is wrong with the record; null: nothing. */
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

    /** Piece by piece: a length that is damaged must not fill the memory. */
    private boolean matches(int expected, long at, byte code, int size) throws IOException {
        checksum.begin(code);
        for (int done = 0; done < size; done += FileWindow.STEP) {
            int piece = Math.min(size - done, FileWindow.STEP);
            int unchecked = done == 0 ? RecordLayout.LENGTH : 0; // the checksum itself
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
