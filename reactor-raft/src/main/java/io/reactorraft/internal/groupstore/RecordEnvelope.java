package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.proto.GroupRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Wraps every value in the store in a header, so that a damaged record or a record of a later format is refused instead
 * of being misread. A value consists of the format version, a CRC-32C and the body. Both numbers have four bytes and
 * are big-endian.
 *
 * <p>The checksum covers the format version, the record's name and the body, so it also detects a value that was copied
 * to another name. This class has no state, and any thread may call it.
 */
final class RecordEnvelope {

    /** The format of all pieces and rows, and of a group record without a log. */
    static final int FIRST_FORMAT = 1;

    static final int HEAD_BYTES = 2 * Integer.BYTES;

    private RecordEnvelope() {}

    static ByteBuffer seal(String name, ByteString body) {
        return seal(FIRST_FORMAT, name, body);
    }

    /** A release that knows no log would lose its writes, so it must refuse the record. A takeover may write an old record back unchanged. */
    static ByteBuffer seal(GroupRecord record) {
        return seal(record.hasLog() ? GroupLease.STORE_FORMAT : FIRST_FORMAT, SharedRecord.NAME, record.toByteString());
    }

    private static ByteBuffer seal(int format, String name, ByteString body) {
        ByteBuffer sealed =
                ByteBuffer.allocate(HEAD_BYTES + body.size()).putInt(format).putInt(checksum(format, name, body));
        body.copyTo(sealed);
        return sealed.flip();
    }

    /**
     * Checks the header and returns the body, or throws an {@link UnreadableException}. Later formats must keep the
     * header, so that the checksum can distinguish damage from a record of a later release.
     */
    static ByteString open(String name, ByteBuffer sealed) {
        if (sealed.remaining() < HEAD_BYTES) {
            throw UnreadableException.damaged(name, "it has " + sealed.remaining() + " bytes");
        }
        int format = sealed.getInt();
        int checksum = sealed.getInt();
        ByteString body = ByteString.copyFrom(sealed);
        if (checksum != checksum(format, name, body)) {
            throw UnreadableException.damaged(name, "its checksum is wrong");
        }
        if (format < FIRST_FORMAT || format > GroupLease.STORE_FORMAT) {
            throw new UnreadableException(
                    "the record '" + name + "' has format " + format + ", and this release knows format "
                            + GroupLease.STORE_FORMAT + ". Run the release that wrote it, or "
                            + UnreadableException.reset(name),
                    null);
        }
        return body;
    }

    static <T> T parse(String name, Parser<T> parser, ByteString body) {
        try {
            return parser.parseFrom(body);
        } catch (InvalidProtocolBufferException garbled) {
            throw UnreadableException.damaged(name, StoreContext.reason(garbled));
        }
    }

    static int checksum(int format, String name, ByteString body) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Integer.BYTES).putInt(format).flip());
        sum.update(name.getBytes(StandardCharsets.UTF_8));
        body.asReadOnlyByteBufferList().forEach(sum::update);
        return (int) sum.getValue();
    }
}
