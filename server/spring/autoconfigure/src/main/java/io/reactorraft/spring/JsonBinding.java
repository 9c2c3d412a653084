package io.reactorraft.spring;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How a mapper of Jackson 2 or 3 writes and reads one type. Each method turns Jackson's errors into {@link IllegalArgumentException}.
 *
 * <p><b>Threads.</b> Any.
 */
interface JsonBinding<T> {
    String typeName();

    byte[] write(T value);

    T read(byte[] json);

    /** Returns fallback readers for JSON that exceeds Jackson's default limits, or was written with another property naming strategy. */
    List<Function<byte[], T>> otherReaders();

    /** Reads maps, lists and plain values, whatever the mapper's settings are. */
    @Nullable
    Object readTree(byte[] json);

    /** Like {@link #readTree}, but with the mapper's settings, which by default round each decimal number to a double. */
    @Nullable
    Object readTreeWithSettings(byte[] json);

    byte[] writeTree(@Nullable Object tree);

    /**
     * Scans the JSON cheaply for values that may exceed a parser limit. Only decoding can confirm this, because binary data is exempt from
     * the limit for strings.
     */
    boolean mayExceedLimit(byte[] json);

    /** Whether a limit of the parser caused this error. */
    boolean isLimit(Throwable error);

    static IllegalArgumentException unreadable(Exception cause) {
        return new IllegalArgumentException("cannot be read as JSON: " + cause.getMessage(), cause);
    }

    static IllegalArgumentException unwritable(Exception cause) {
        return new IllegalArgumentException("cannot be written as JSON: " + cause.getMessage(), cause);
    }
}
