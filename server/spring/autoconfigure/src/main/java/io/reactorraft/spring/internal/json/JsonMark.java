package io.reactorraft.spring.internal.json;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Tells from stored JSON in which {@link Dialect} it must be read. A replay must give each entry the meaning that it had at first. */
public enum JsonMark {
    /** As release 0.7 wrote it. */
    NONE("", ""),

    /** Exact. Release 0.7 passes over the white space, and reads the same value. */
    COMPATIBLE("", " \n"),

    /** Exact. Release 0.7 would read another value, so the mark makes it fail. Such a command waits until no member runs it. */
    INCOMPATIBLE("%exact\n", "");

    private final String prefix;
    private final String suffix;

    JsonMark(String prefix, String suffix) {
        this.prefix = prefix;
        this.suffix = suffix;
    }

    public static JsonMark of(ByteBuffer stored) {
        if (has(stored, stored.position(), INCOMPATIBLE.prefix)) {
            return INCOMPATIBLE;
        }
        return has(stored, stored.limit() - COMPATIBLE.suffix.length(), COMPATIBLE.suffix) ? COMPATIBLE : NONE;
    }

    private static boolean has(ByteBuffer stored, int index, String text) {
        boolean fits = index >= stored.position() && index + text.length() <= stored.limit();
        for (int i = 0; fits && i < text.length(); i++) {
            fits = stored.get(index + i) == text.charAt(i);
        }
        return fits;
    }

    public ByteBuffer addTo(byte[] json) {
        return ByteBuffer.allocate(prefix.length() + json.length + suffix.length())
                .put(prefix.getBytes(StandardCharsets.US_ASCII))
                .put(json)
                .put(suffix.getBytes(StandardCharsets.US_ASCII))
                .flip();
    }

    public byte[] removeFrom(ByteBuffer stored) {
        byte[] json = new byte[stored.remaining() - prefix.length() - suffix.length()];
        stored.get(stored.position() + prefix.length(), json);
        return json;
    }
}
