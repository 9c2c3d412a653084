package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Parses idempotency keys. Such a key is a UUID that a client attaches to a change, so that the store recognises a
 * retry.
 */
public final class IdempotencyKey {

    private static final int TIME_ORDERED = 7;
    private static final int TIME_SHIFT = 16;

    /**
     * The strict form of a UUID. {@link UUID#fromString} also accepts groups of other lengths and truncates them, so
     * two texts could give the same key.
     */
    private static final Pattern FORM = Pattern.compile("[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}");

    private IdempotencyKey() {}

    /**
     * Returns the 16 bytes of a UUID, as commands carry them. Throws an {@link IllegalArgumentException} if the text is
     * not a UUID.
     */
    public static ByteString parse(String text) {
        String trimmed = text.trim();
        String bare = trimmed.length() > 1 && trimmed.startsWith("\"") && trimmed.endsWith("\"")
                ? trimmed.substring(1, trimmed.length() - 1)
                : trimmed;
        if (!FORM.matcher(bare).matches()) {
            throw new IllegalArgumentException("must be a UUID like 0197f3a0-1c2b-7d3e-8f40-123456789abc");
        }
        return bytes(UUID.fromString(bare));
    }

    public static ByteString bytes(UUID uuid) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES);
        bytes.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
        return ByteString.copyFrom(bytes.flip());
    }

    /** When a UUID of version 7 (RFC 9562) was made, in milliseconds since 1970; -1 for other versions. */
    static long timeMillis(ByteString key) {
        if (key.size() != 2 * Long.BYTES) {
            return -1;
        }
        long high = key.asReadOnlyByteBuffer().getLong();
        long version = high >>> 12 & 0xF;
        return version == TIME_ORDERED ? high >>> TIME_SHIFT : -1;
    }
}
