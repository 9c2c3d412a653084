package io.reactorraft.json;

import io.reactorraft.Codec;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.json.internal.StoredFormat;
import java.util.function.Function;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates JSON codecs for {@link TableSettings#withCodecs}:
 *
 * <pre>{@code
 * Tables tables = Coordination.of(node).tables(TableSettings.DEFAULTS.withCodecs(JacksonRows.codecs()));
 * }</pre>
 *
 * <p>They write a row only if it comes back exactly, and describe the shape of each class, so that the tables refuse a release that would
 * lose stored data. The JSON is that of the Spring Boot starter, so members with and without Spring can share tables.
 */
public final class JacksonRows {

    private JacksonRows() {}

    /** Uses the default format. */
    public static Function<Class<?>, Codec<?>> codecs() {
        return StoredFormat.defaultForMachines()::rowCodec;
    }

    /** Uses a copy of your mapper, for example to include its modules. Do not change its settings while a table contains its output. */
    public static Function<Class<?>, Codec<?>> codecs(JsonMapper mapper) {
        return StoredFormat.of(mapper).forMachines()::rowCodec;
    }
}
