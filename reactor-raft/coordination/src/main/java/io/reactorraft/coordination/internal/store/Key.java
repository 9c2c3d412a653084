package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;

/**
 * A key that the store takes: 1 to {@value #MAX_BYTES} bytes of UTF-8 that follow the {@link PathRule}. Immutable; ordered by unsigned bytes.
 */
public record Key(ByteString bytes) {

    public static final int MAX_BYTES = 1024;

    /**
     * A prefix for reading only the store's revision. Every range reports the revision, and this range is most likely
     * empty.
     */
    public static final String UNUSED_PREFIX = "reactor-raft/probe/";

    /** Throws an {@link IllegalArgumentException} with the reason if the bytes are not a valid key. */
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
        String fault = PathRule.faultOf(bytes.toStringUtf8());
        if (fault != null) {
            throw new IllegalArgumentException("a key must not " + fault);
        }
    }

    public static Key of(String text) {
        return new Key(encoded(text, "a key"));
    }

    /** The bytes of a prefix. An {@link IllegalArgumentException} says why no key can begin with it. */
    public static ByteString prefix(String text) {
        ByteString bytes = encoded(text, "a prefix");
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalArgumentException("a prefix has at most " + MAX_BYTES + " bytes, as a key has");
        }
        String fault = PathRule.faultOfBeginning(text);
        if (fault != null) {
            throw new IllegalArgumentException("no key can begin with '" + text + "': a key must not " + fault);
        }
        return bytes;
    }

    /**
     * Encodes the text, and refuses an unpaired surrogate, which the encoder would silently replace with a question
     * mark.
     */
    public static ByteString encoded(String text, String what) {
        ByteString bytes = ByteString.copyFromUtf8(text);
        if (!bytes.toStringUtf8().equals(text)) {
            throw new IllegalArgumentException(what + " must not have half of a surrogate pair");
        }
        return bytes;
    }

    @Override
    public String toString() {
        return bytes.toStringUtf8();
    }
}
