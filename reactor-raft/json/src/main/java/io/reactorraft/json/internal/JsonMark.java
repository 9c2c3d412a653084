package io.reactorraft.json.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Tells from stored JSON in which {@link Dialect} it must be read. A replay must give each entry the meaning that it had at first. */
enum JsonMark {
    /** Plain JSON, in the old dialect. */
    NONE("", ""),

    /** Exact. Any other JSON parser passes over the white space. */
    SUFFIX("", " \n"),

    /** Exact. Only release 0.8 wrote it. */
    PREFIX("%exact\n", "");

    private final String prefix;
    private final String suffix;

    JsonMark(String prefix, String suffix) {
        this.prefix = prefix;
        this.suffix = suffix;
    }

    static JsonMark of(ByteBuffer stored) {
        if (has(stored, stored.position(), PREFIX.prefix)) {
            return PREFIX;
        }
        return has(stored, stored.limit() - SUFFIX.suffix.length(), SUFFIX.suffix) ? SUFFIX : NONE;
    }

    private static boolean has(ByteBuffer stored, int index, String text) {
        boolean fits = index >= stored.position() && index + text.length() <= stored.limit();
        for (int i = 0; fits && i < text.length(); i++) {
            fits = stored.get(index + i) == text.charAt(i);
        }
        return fits;
    }

    ByteBuffer addTo(byte[] json) {
        return ByteBuffer.allocate(prefix.length() + json.length + suffix.length())
                .put(prefix.getBytes(StandardCharsets.US_ASCII))
                .put(json)
                .put(suffix.getBytes(StandardCharsets.US_ASCII))
                .flip();
    }

    byte[] removeFrom(ByteBuffer stored) {
        byte[] json = new byte[stored.remaining() - prefix.length() - suffix.length()];
        stored.get(stored.position() + prefix.length(), json);
        return json;
    }
}
