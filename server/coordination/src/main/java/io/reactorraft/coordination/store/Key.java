package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;

/**
 * A key that the store takes: 1 to {@value #MAX_BYTES} bytes of UTF-8 whose segments, between slashes, are neither empty
 * nor {@code .} nor {@code ..}, because proxies on the way rewrite such paths. Immutable; ordered by unsigned bytes.
 */
public record Key(ByteString bytes) {

    public static final int MAX_BYTES = 1024;

    /** The key of these bytes. An {@link IllegalArgumentException} says why they are none. */
    public Key {
        if (bytes.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty");
        }
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalArgumentException("a key has at most " + MAX_BYTES + " bytes, this one " + bytes.size());
        }
        if (!bytes.isValidUtf8()) {
            throw new IllegalArgumentException("a key must be UTF-8");
        }
        for (String segment : bytes.toStringUtf8().split("/", -1)) {
            if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
                throw new IllegalArgumentException(
                        "a key must not have the segment '" + segment + "': proxies rewrite such paths");
            }
        }
    }

    public static Key of(String text) {
        return new Key(ByteString.copyFromUtf8(text));
    }

    @Override
    public String toString() {
        return bytes.toStringUtf8();
    }
}
