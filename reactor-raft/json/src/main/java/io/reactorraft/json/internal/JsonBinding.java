package io.reactorraft.json.internal;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * How a {@link JsonMapping} writes and reads one type. Each method turns Jackson's errors into {@link JsonFailure}.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonBinding<T> {
    /** What a reader does with data that the class has no place for. */
    enum Surplus {
        REFUSE,
        /** Like {@link #REFUSE}, for JSON that an operator has written. */
        REFUSE_IN_INPUT,
        IGNORE
    }

    private final ObjectWriter writer;
    private final ObjectReader ignoring;
    private final ObjectReader refusing;
    private final Supplier<JsonMapper> trees;

    JsonBinding(JsonMapper mapper, JavaType type, Supplier<JsonMapper> trees, boolean hasExactNodes) {
        this.trees = trees;
        this.writer = mapper.writerFor(type);
        this.ignoring = hasExactNodes ? ExactNodes.addTo(mapper.readerFor(type)) : mapper.readerFor(type);
        this.refusing = ignoring.withAttribute(Surplus.class, Surplus.REFUSE)
                .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .withoutFeatures(
                        EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                        EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
    }

    byte[] write(T value) {
        return call("written", () -> writer.writeValueAsBytes(value));
    }

    T read(byte[] json, Surplus surplus) {
        return call("read", () -> reader(surplus).readValue(json));
    }

    T read(String json, Surplus surplus) {
        return call("read", () -> reader(surplus).readValue(json));
    }

    private ObjectReader reader(Surplus surplus) {
        return switch (surplus) {
            case REFUSE -> refusing;
            case REFUSE_IN_INPUT -> refusing.withAttribute(Surplus.class, surplus);
            case IGNORE -> ignoring;
        };
    }

    /** Like {@link #readTree}, but refuses a repeated property, and anything after the value. */
    @Nullable
    Object readStrictTree(String json) {
        return call(
                "read",
                () -> trees.get()
                        .readerFor(Object.class)
                        .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                        .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                        .readValue(json));
    }

    /** Reads maps, lists and plain values, whatever the mapper's settings are. */
    @Nullable
    Object readTree(byte[] json) {
        return call("read", () -> trees.get().readValue(json, Object.class));
    }

    byte[] writeTree(@Nullable Object tree) {
        return call("written", () -> trees.get().writeValueAsBytes(tree));
    }

    private static <V> V call(String verb, Supplier<V> call) {
        try {
            return call.get();
        } catch (JacksonException failure) {
            throw new JsonFailure(verb, failure);
        }
    }
}
