package io.reactorraft.spring.internal.json;

import org.jspecify.annotations.Nullable;

/**
 * How a {@link JsonMapping} writes and reads one type. Each method turns Jackson's errors into {@link JsonFailure}.
 *
 * <p><b>Threads.</b> Any.
 */
public interface JsonBinding<T> {

    /** What a reader does with data that the class has no place for. */
    enum Surplus {
        REFUSE,
        IGNORE
    }

    byte[] write(T value);

    T read(byte[] json, Surplus surplus);

    T read(String json, Surplus surplus);

    /** Reads maps, lists and plain values, whatever the mapper's settings are. */
    @Nullable
    Object readTree(byte[] json);

    byte[] writeTree(@Nullable Object tree);
}
