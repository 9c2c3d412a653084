package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.json.internal.JsonCodec;
import io.reactorraft.json.internal.StoredFormat;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * JSON codecs based on a Jackson 3 mapper.
 *
 * <p>By default, the starter uses its own mapper. Define a bean of this type to store the log in another format:
 *
 * <pre>{@code
 * @Bean
 * JsonCodecs jsonCodecs(JsonMapper mapper) {
 *     return new Jackson3Codecs(mapper);
 * }
 * }</pre>
 *
 * <p>With such a bean, any change to your mapper also changes how existing log entries are read.
 */
public final class Jackson3Codecs implements JsonCodecs {
    private final StoredFormat format;

    /** Creates the starter's default codecs, whose format does not depend on any application setting. */
    public Jackson3Codecs() {
        this(StoredFormat.withNames(null));
    }

    /** Creates codecs that use a copy of this mapper. Do not change its settings while a log or snapshot contains its output. */
    public Jackson3Codecs(JsonMapper mapper) {
        this(StoredFormat.of(mapper));
    }

    private Jackson3Codecs(StoredFormat format) {
        this.format = format;
    }

    /**
     * Creates the default codecs, but writes properties under the names that the given mapper uses. The codecs can read all names.
     */
    public static Jackson3Codecs withNamesOf(JsonMapper application) {
        return new Jackson3Codecs(
                StoredFormat.withNames(application.serializationConfig().getPropertyNamingStrategy()));
    }

    StoredFormat forMachines() {
        return format.forMachines();
    }

    @Override
    public <T> Codec<T> of(Class<T> type) {
        return format.codec(type, JsonCodec.Use.ANY);
    }

    @Override
    public <T> Codec<T> of(ParameterizedTypeReference<T> type) {
        return format.codec(type.getType(), JsonCodec.Use.ANY);
    }
}
