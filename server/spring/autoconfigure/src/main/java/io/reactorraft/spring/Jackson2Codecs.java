package io.reactorraft.spring;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.reactorraft.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.util.function.SingletonSupplier;

/**
 * Codecs that write and read JSON as a mapper of Jackson 2 does.
 *
 * <p>The starter has a mapper of its own for them. Define a bean of this type if the log has to be in another format:
 *
 * <pre>{@code
 * @Bean
 * JsonCodecs jsonCodecs(ObjectMapper mapper) {
 *     return new Jackson2Codecs(mapper);
 * }
 * }</pre>
 *
 * <p>From then on, whatever changes the mapper changes how the log is read.
 */
public final class Jackson2Codecs implements JsonCodecs {
    private final ObjectMapper mapper;

    /** Read what was written with other names for the same properties. */
    private final Supplier<List<ObjectMapper>> others;

    /** Codecs as the starter has them. No setting of the application changes what they write and read. */
    public Jackson2Codecs() {
        this(Jackson2Format.mapper(null), SingletonSupplier.of(Jackson2Format::forEachNaming));
    }

    /** Codecs with this mapper, whose settings must not change while a log or a snapshot holds what it wrote. */
    public Jackson2Codecs(ObjectMapper mapper) {
        this(mapper, List::of);
    }

    private Jackson2Codecs(ObjectMapper mapper, Supplier<List<ObjectMapper>> others) {
        this.mapper = mapper;
        this.others = others;
    }

    /**
     * Codecs as the starter has them, which write the names that this mapper gives to properties. Members of the first release know no
     * others, and would pass over them in silence. These codecs read all names.
     */
    public static Jackson2Codecs withNamesOf(ObjectMapper application) {
        return new Jackson2Codecs(
                Jackson2Format.mapper(application.getPropertyNamingStrategy()),
                SingletonSupplier.of(Jackson2Format::forEachNaming));
    }

    @Override
    public <T> Codec<T> of(Class<T> type) {
        return codec(type);
    }

    @Override
    public <T> Codec<T> of(ParameterizedTypeReference<T> type) {
        return codec(type.getType());
    }

    private <T> Codec<T> codec(Type type) {
        JavaType resolved = mapper.constructType(type);
        return new Json<>(resolved, mapper.writerFor(resolved), mapper.readerFor(resolved), mapper.reader(), others);
    }

    private record Json<T>(
            JavaType type,
            ObjectWriter writer,
            ObjectReader reader,
            ObjectReader plain,
            Supplier<List<ObjectMapper>> others)
            implements Codec<T> {

        @Override
        public ByteBuffer encode(T value) {
            return ByteBuffer.wrap(write(value));
        }

        @Override
        public ByteBuffer encodeCommand(T command) {
            byte[] json = write(command);
            byte[] again = write(read(json));
            if (!Arrays.equals(json, again)) {
                StoredJson.requireAll(type.toCanonical(), tree(json), tree(again));
            }
            return ByteBuffer.wrap(json);
        }

        @Override
        public T decode(ByteBuffer bytes) {
            byte[] json = new byte[bytes.remaining()];
            bytes.get(json);
            return read(json);
        }

        private byte[] write(T value) {
            try {
                return writer.writeValueAsBytes(value);
            } catch (JsonProcessingException unwritable) {
                throw new IllegalArgumentException("cannot be written as JSON: " + unwritable.getMessage(), unwritable);
            }
        }

        private T read(byte[] json) {
            try {
                return reader.readValue(json);
            } catch (IOException unreadable) {
                for (ObjectMapper other : others.get()) {
                    try {
                        return other.readerFor(type).readValue(json);
                    } catch (IOException neither) {
                        unreadable.addSuppressed(neither);
                    }
                }
                throw new IllegalArgumentException("cannot be read as JSON: " + unreadable.getMessage(), unreadable);
            }
        }

        private @Nullable Object tree(byte[] json) {
            try {
                return plain.forType(Object.class).readValue(json);
            } catch (IOException unreadable) {
                throw new IllegalArgumentException("cannot be read as JSON: " + unreadable.getMessage(), unreadable);
            }
        }
    }
}
