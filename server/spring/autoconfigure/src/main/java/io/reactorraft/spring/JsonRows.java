package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.util.function.Function;

/**
 * Creates the JSON codecs of {@linkplain Tables tables}, for {@link TableSettings#withCodecs}. The starter uses {@link #codecs()} by
 * default. They take the same types as a {@link JsonMachine}, and write a value only if it comes back exactly.
 */
public final class JsonRows {

    private JsonRows() {}

    /** Uses the starter's own JSON format, which does not depend on the application's settings or beans. */
    public static Function<Class<?>, Codec<?>> codecs() {
        return type -> JsonMachine.defaults().rowCodec(type);
    }

    /**
     * Uses the format of the given codecs, for example to include the modules of your own mapper.
     *
     * @param json a {@link Jackson3Codecs}
     */
    public static Function<Class<?>, Codec<?>> codecs(JsonCodecs json) {
        if (json instanceof Jackson3Codecs codecs) {
            return codecs.forMachines()::rowCodec;
        }
        throw new IllegalArgumentException("tables need Jackson3Codecs, which know the shapes of classes, got "
                + json.getClass().getName());
    }
}
