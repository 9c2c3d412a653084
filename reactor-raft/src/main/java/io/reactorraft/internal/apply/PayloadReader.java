package io.reactorraft.internal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Payload;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the payloads of entries that are applied one after the other. The commands of one batch mostly differ only in their bodies, so
 * the fields before the body, the <i>head</i>, are parsed once for all of them.
 *
 * <p>A head is used again only if it is a whole message, and exactly one body follows it. Protobuf would then read the same.
 *
 * <p><b>Threads.</b> Apply thread only.
 */
final class PayloadReader {

    /** A longer head is parsed for each entry. */
    private static final int LONGEST_HEAD_BYTES = 128;

    private static final int BODY_TAG = Payload.BODY_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int LONGEST_LENGTH_BITS = 28;
    private static final int NONE = -1;

    private final byte[] headBytes = new byte[LONGEST_HEAD_BYTES];
    private int headLength = NONE;
    private @Nullable Payload head; // parsed when a second entry has it
    private int bodyOffset = NONE; // in the entry that was read last, if its payload was the head

    /** The payload of an entry that has data. That of a command may lack its body, which {@link #command} gives. */
    Payload read(Entry entry) throws InvalidProtocolBufferException {
        ByteString data = entry.getData();
        bodyOffset = beginsWithHead(data) ? offsetOfBody(data) : NONE;
        Payload known = bodyOffset == NONE ? null : head();
        if (known != null) {
            return known;
        }
        bodyOffset = NONE;
        Payload whole = EntryApplication.read(entry);
        rememberHead(
                data, data.size() - CodedOutputStream.computeBytesSize(Payload.BODY_FIELD_NUMBER, whole.getBody()));
        return whole;
    }

    /** The command of the entry that was read last, as a view of the entry. */
    ByteBuffer command(Entry entry, Payload payload) {
        if (bodyOffset == NONE) {
            return payload.getBody().asReadOnlyByteBuffer();
        }
        ByteBuffer data = entry.getData().asReadOnlyByteBuffer();
        return data.position(data.position() + bodyOffset);
    }

    private boolean beginsWithHead(ByteString data) {
        if (headLength == NONE || data.size() <= headLength) {
            return false;
        }
        for (int i = 0; i < headLength; i++) {
            if (data.byteAt(i) != headBytes[i]) {
                return false;
            }
        }
        return data.byteAt(headLength) == BODY_TAG;
    }

    /** Where the body begins, if it reaches exactly to the end of the data. */
    private int offsetOfBody(ByteString data) {
        int at = headLength + 1;
        int length = 0;
        for (int shift = 0; shift < LONGEST_LENGTH_BITS && at < data.size(); shift += 7) {
            byte next = data.byteAt(at++);
            length |= (next & 0x7F) << shift;
            if (next >= 0) {
                return length == data.size() - at ? at : NONE;
            }
        }
        return NONE;
    }

    /** Null unless the remembered bytes are the head of a command. */
    private @Nullable Payload head() {
        if (head == null) {
            try {
                Payload parsed = Payload.parser().parseFrom(headBytes, 0, headLength);
                head = EntryApplication.isCommand(parsed) ? parsed : null;
            } catch (InvalidProtocolBufferException cutInAField) {
                return null; // the body was not the last field
            }
        }
        return head;
    }

    private void rememberHead(ByteString data, int length) {
        head = null;
        headLength = length >= 0 && length <= LONGEST_HEAD_BYTES ? length : NONE;
        for (int i = 0; i < headLength; i++) {
            headBytes[i] = data.byteAt(i);
        }
    }
}
