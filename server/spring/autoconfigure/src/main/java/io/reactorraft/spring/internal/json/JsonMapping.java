package io.reactorraft.spring.internal.json;

import java.lang.reflect.Type;

/**
 * A mapper of Jackson 2 or 3.
 *
 * <p><b>Threads.</b> Any.
 */
public interface JsonMapping {

    /** Returns a copy with what the codecs add. */
    JsonMapping in(Dialect dialect);

    <T> JsonBinding<T> bind(Type type);

    JsonTypes types();
}
