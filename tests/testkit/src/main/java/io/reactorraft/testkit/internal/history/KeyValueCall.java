package io.reactorraft.testkit.internal.history;

import org.jspecify.annotations.Nullable;

/**
 * A request to a key-value store.
 *
 * @param value the value to write or append, or null for other calls
 * @param expected the value that {@link Kind#COMPARE_AND_SET} expects, or null to expect a missing key
 */
public record KeyValueCall(
        Kind kind,
        String key,
        @Nullable String value,
        @Nullable String expected) {

    /** The type of a request. */
    public enum Kind {
        /** Returns the value. */
        GET,
        /** Replaces the value. */
        PUT,
        /** Adds to the end of the value. */
        APPEND,
        /** Removes the key. Fails if the key does not exist. */
        DELETE,
        /** Replaces the value if it equals the expected value, and fails otherwise. */
        COMPARE_AND_SET
    }

    /** Creates a request that reads a key. */
    public static KeyValueCall get(String key) {
        return new KeyValueCall(Kind.GET, key, null, null);
    }

    /** Creates a request that writes a key. */
    public static KeyValueCall put(String key, String value) {
        return new KeyValueCall(Kind.PUT, key, value, null);
    }

    /** Creates a request that appends to a key's value, or creates the key if it is missing. */
    public static KeyValueCall append(String key, String value) {
        return new KeyValueCall(Kind.APPEND, key, value, null);
    }

    /** Creates a request that deletes a key. */
    public static KeyValueCall delete(String key) {
        return new KeyValueCall(Kind.DELETE, key, null, null);
    }

    /** Creates a conditional write. If {@code expected} is null, the key must not exist. */
    public static KeyValueCall compareAndSet(String key, @Nullable String expected, String value) {
        return new KeyValueCall(Kind.COMPARE_AND_SET, key, value, expected);
    }

    /** Returns text such as {@code put(k, 1)}. */
    @Override
    public String toString() {
        return switch (kind) {
            case GET -> "get(" + key + ")";
            case PUT -> "put(" + key + ", " + value + ")";
            case APPEND -> "append(" + key + ", " + value + ")";
            case DELETE -> "delete(" + key + ")";
            case COMPARE_AND_SET -> "compareAndSet(" + key + ", " + expected + ", " + value + ")";
        };
    }
}
