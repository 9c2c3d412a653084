package io.reactorraft.wal;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Encodes one batch of records, which Chronicle Queue calls a document, into a reused array, so that allocation does not grow with the
 * number of entries. Protobuf and the checksum are fastest on arrays. Used only on the log's thread.
 */
final class BatchEncoder {
    private static final int FIRST_CAPACITY = 256 << 10;

    /** The maximum size of a document (a batch of records), unless it consists of a single larger record. */
    private static final int DOCUMENT_BYTES = 1 << 20;

    private final int limit;
    private final RecordChecksum checksum;
    private byte[] document = new byte[0];
    private ByteBuffer view = ByteBuffer.wrap(document);
    private CodedOutputStream encoder = CodedOutputStream.newInstance(document);
    private int size;
    private int last = -1;

    /** Creates an encoder. {@code limit} is the hard limit on the size of one batch of records, in bytes. */
    BatchEncoder(int limit, RecordChecksum checksum) {
        this.limit = limit;
        this.checksum = checksum;
        grow(Math.min(limit, FIRST_CAPACITY));
    }

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }

    /** Whether a record with this payload size fits into the current document (a batch of records). Always true for an empty document. */
    boolean fits(int payloadBytes) {
        return isEmpty() || RecordLayout.sizeOf(payloadBytes) + size <= Math.min(limit, DOCUMENT_BYTES);
    }

    /** Adds a record. The document must stay within the hard limit, and should {@linkplain #fits fit}. */
    void add(RecordType type, byte flags, int group, long number, MessageLite payload) {
        int length = payload.getSerializedSize();
        seal((byte) 0);
        int start = size;
        int end = start + RecordLayout.sizeOf(length);
        reserve(end);
        try {
            encoder.writeFixed32NoTag(0); // placeholder for the checksum
            encoder.writeFixed32NoTag(length);
            encoder.writeFixed64NoTag(number);
            encoder.write(type.code());
            encoder.write(flags);
            encoder.write((byte) group);
            encoder.write((byte) (group >>> Byte.SIZE));
            payload.writeTo(encoder);
            for (int at = start + RecordLayout.PAYLOAD + length; at < end; at++) {
                encoder.write((byte) 0);
            }
        } catch (IOException e) {
            throw new AssertionError("writing to memory does not fail", e);
        }
        size = end;
        last = start;
    }

    /** Returns the encoded batch of records. The buffer is valid until {@link #clear}, which must be called next. */
    ByteBuffer bytes() {
        seal(RecordLayout.LAST_OF_DOCUMENT);
        return view.clear().limit(size);
    }

    void clear() {
        size = 0;
        last = -1;
        encoder = CodedOutputStream.newInstance(document);
    }

    /** Sets the flag and checksum of the previous record. This is delayed until it is known whether that record ends the batch. */
    private void seal(byte flag) {
        if (last < 0) {
            return;
        }
        document[last + RecordLayout.FLAGS] |= flag;
        checksum.begin(document[last + RecordLayout.TYPE]);
        checksum.update(document, last + RecordLayout.LENGTH, size - last - RecordLayout.LENGTH);
        view.clear().putInt(last + RecordLayout.CRC, checksum.value());
    }

    private void reserve(int end) {
        if (end > limit) {
            throw new IllegalStateException("a document of " + end + " bytes exceeds " + limit);
        }
        if (end > document.length) {
            grow((int) Math.min(limit, Math.max(end, document.length * 2L)));
        }
    }

    private void grow(int capacity) {
        document = Arrays.copyOf(document, capacity);
        view = ByteBuffer.wrap(document).order(ByteOrder.LITTLE_ENDIAN);
        encoder = CodedOutputStream.newInstance(document, size, document.length - size);
    }
}
