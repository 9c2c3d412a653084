package io.reactorraft.json.internal;

import io.reactorraft.Codec;
import java.lang.reflect.Type;

/** The codecs of the default format, as the starter makes them. */
final class Codecs {
    private final StoredFormat format = StoredFormat.withNames(null);

    <T> Codec<T> of(Class<T> type) {
        return format.codec(type, JsonCodec.Use.ANY);
    }

    <T> Codec<T> strict(Class<T> type) {
        return strictGeneric(type);
    }

    <T> Codec<T> strictGeneric(Type type) {
        return format.codec(type, JsonCodec.Use.STRICT);
    }

    /** As a state machine has them, with the ids of sealed types. */
    <T> Codec<T> commands(Class<T> type) {
        return StoredFormat.defaultForMachines().codec(type, JsonCodec.Use.STRICT);
    }
}
