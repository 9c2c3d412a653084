package io.reactorraft.coordination.internal.rules;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;

/**
 * Rejects input that exceeds the limits of a shared map. Members and clients have the same limits, so an application
 * can change from one form to the other.
 */
public final class MapLimits {
    private MapLimits() {}

    /** Answers the key, which begins with the prefix of its map. */
    public static String requireKey(String key) {
        if (key.isEmpty() || key.length() > Limits.MAX_NAME) {
            throw new RaftException.Rejected("a key, with the prefix of its map, has 1 to " + Limits.MAX_NAME
                    + " characters, got " + key.length());
        }
        return key;
    }

    public static void requireValue(ByteString value) {
        if (value.size() > Limits.MAX_VALUE_BYTES) {
            throw new RaftException.Rejected(
                    "the value has " + value.size() + " bytes, and may have " + Limits.MAX_VALUE_BYTES);
        }
    }
}
