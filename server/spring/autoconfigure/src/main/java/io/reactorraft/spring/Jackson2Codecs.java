package io.reactorraft.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.reactorraft.Codec;
import java.util.List;
import org.springframework.core.ParameterizedTypeReference;

/**
 * JSON codecs based on a Jackson 2 mapper.
 *
 * <p>By default, the starter uses its own mapper. Define a bean of this type to store the log in another format:
 *
 * <pre>{@code
 * @Bean
 * JsonCodecs jsonCodecs(ObjectMapper mapper) {
 *     return new Jackson2Codecs(mapper);
 * }
 * }</pre>
 *
 * <p>With such a bean, any change to your mapper also changes how existing log entries are read.
 */
public final class Jackson2Codecs implements JsonCodecs {
    private final StoredFormat format;

    /** Creates the starter's default codecs, whose format does not depend on any application setting. */
    public Jackson2Codecs() {
        this(Jackson2Format.source(null, true));
    }

    /** Creates codecs that use a copy of this mapper. Do not change its settings while a log or snapshot contains its output. */
    public Jackson2Codecs(ObjectMapper mapper) {
        this(new StoredFormat.Source(new Jackson2Mapping(mapper), List::of, true, false));
    }

    private Jackson2Codecs(StoredFormat.Source source) {
        this.format = new StoredFormat(source, null, false);
    }

    /**
     * Creates the default codecs, but writes properties under the names that the given mapper uses. The codecs can read all names.
     */
    public static Jackson2Codecs withNamesOf(ObjectMapper application) {
        return new Jackson2Codecs(Jackson2Format.source(application.getPropertyNamingStrategy(), false));
    }

    StoredFormat.Source source() {
        return format.source();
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
