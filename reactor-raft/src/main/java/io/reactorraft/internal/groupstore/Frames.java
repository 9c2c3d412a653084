package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads a Protobuf message one field at a time, so that neither a state nor a log has to fit into memory. All fields have a
 * length. One object reads one message, from bytes that are cut anywhere.
 */
final class Frames {

    /** A tag of one byte, and a length. */
    private static final int MAX_HEAD_BYTES = 6;

    private ByteString unread = ByteString.EMPTY;

    static ByteString frame(int field, ByteString body) {
        byte[] head = new byte[1 + CodedOutputStream.computeUInt32SizeNoTag(body.size())];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(head);
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(body.size());
        } catch (IOException impossible) {
            throw new AssertionError("writing to memory does not fail", impossible);
        }
        return UnsafeByteOperations.unsafeWrap(head).concat(body);
    }

    /** Returns the bodies of the fields that these bytes complete. */
    List<ByteString> add(ByteString bytes) {
        unread = unread.concat(bytes);
        List<ByteString> bodies = new ArrayList<>();
        for (ByteString body = next(); body != null; body = next()) {
            bodies.add(body);
        }
        return bodies;
    }

    private @Nullable ByteString next() {
        CodedInputStream head = CodedInputStream.newInstance(
                unread.substring(0, Math.min(MAX_HEAD_BYTES, unread.size())).toByteArray());
        long length;
        try {
            head.readRawByte();
            length = Integer.toUnsignedLong(head.readRawVarint32());
        } catch (IOException cutOff) {
            return null;
        }
        int start = head.getTotalBytesRead();
        if (start + length > unread.size()) {
            return null;
        }
        ByteString body = unread.substring(start, (int) (start + length));
        unread = unread.substring(start + body.size());
        return body;
    }

    /** Forgets a field that was begun, and will not be finished. */
    void dropRest() {
        unread = ByteString.EMPTY;
    }
}
