package io.reactorraft.spring;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import io.reactorraft.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.util.function.SingletonSupplier;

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
    private final Map<Type, JsonCodec.LazyShape> shapes = new ConcurrentHashMap<>();
    private final ObjectMapper mapper;

    /** Fallback mappers for JSON that exceeds Jackson's default limits, or was written with another property naming strategy. */
    private final Supplier<List<ObjectMapper>> others;

    /**
     * Whether the fallback mappers parse a String instead of bytes. Jackson writes a map key with an unpaired surrogate, but can read it
     * only from a String.
     */
    private final boolean othersReadText;

    private final Supplier<ObjectMapper> trees;

    /** Creates the starter's default codecs, whose format does not depend on any application setting. */
    public Jackson2Codecs() {
        this(Jackson2Format.mapper(null), SingletonSupplier.of(() -> Jackson2Format.fallbacks(null)));
    }

    /** Creates codecs that use this mapper. Do not change its settings while a log or snapshot contains its output. */
    public Jackson2Codecs(ObjectMapper mapper) {
        this(mapper, List::of);
    }

    private Jackson2Codecs(ObjectMapper mapper, Supplier<List<ObjectMapper>> others) {
        this(mapper, others, false);
    }

    private Jackson2Codecs(ObjectMapper mapper, Supplier<List<ObjectMapper>> others, boolean othersReadText) {
        this.othersReadText = othersReadText;
        this.mapper = mapper;
        this.others = others;
        this.trees = SingletonSupplier.of(() -> Jackson2Format.forTrees(mapper));
    }

    /**
     * Creates the default codecs, but writes properties under the names that the given mapper uses. The codecs can read all names.
     */
    public static Jackson2Codecs withNamesOf(ObjectMapper application) {
        PropertyNamingStrategy names = application.getPropertyNamingStrategy();
        return new Jackson2Codecs(
                Jackson2Format.mapper(names), SingletonSupplier.of(() -> Jackson2Format.fallbacks(names)));
    }

    /**
     * Returns separate codecs for a {@link JsonMachine}, because its additions, such as type ids, must not change the format of existing
     * logs.
     */
    Jackson2Codecs forMachines() {
        return new Jackson2Codecs(
                Jackson2MachineFormat.addTo(mapper),
                SingletonSupplier.of(() -> Stream.concat(Stream.of(mapper), others.get().stream())
                        .map(Jackson2MachineFormat::addTo)
                        .toList()),
                true);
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
        return new JsonCodec<>(resolved, new Binding<>(resolved), new Jackson2Types(mapper), shapes);
    }

    private final class Binding<T> implements JsonBinding<T> {
        private final JavaType type;
        private final ObjectWriter writer;
        private final ObjectReader reader;

        Binding(JavaType type) {
            this.type = type;
            this.writer = mapper.writerFor(type);
            this.reader = mapper.readerFor(type);
        }

        @Override
        public String typeName() {
            return type.toCanonical();
        }

        @Override
        public byte[] write(T value) {
            return writeWith(writer, value);
        }

        @Override
        public byte[] writeTree(@Nullable Object tree) {
            return writeWith(trees.get().writer(), tree);
        }

        @Override
        public T read(byte[] json) {
            return readWith(reader, json);
        }

        @Override
        public List<Function<byte[], T>> otherReaders() {
            return others.get().stream()
                    .<Function<byte[], T>>map(other -> json -> readWith(other.readerFor(type), json, othersReadText))
                    .toList();
        }

        @Override
        public @Nullable Object readTree(byte[] json) {
            return readWith(trees.get().readerFor(Object.class), json);
        }

        @Override
        public @Nullable Object readTreeWithSettings(byte[] json) {
            return readWith(mapper.readerFor(Object.class), json);
        }

        @Override
        public boolean mayExceedLimit(byte[] json) {
            try (JsonParser tokens = reader.createParser(json)) {
                while (tokens.nextToken() != null) {
                    if (tokens.hasToken(JsonToken.VALUE_STRING)) {
                        tokens.streamReadConstraints().validateStringLength(tokens.getTextLength());
                    }
                    if (tokens.getParsingContext().getNestingDepth() > ReadLimits.SAFE_DEPTH) {
                        return true;
                    }
                }
                return false;
            } catch (IOException refused) {
                return true;
            }
        }

        @Override
        public boolean isLimit(Throwable error) {
            return ReadLimits.isCausedBy(error, StreamConstraintsException.class);
        }

        private static byte[] writeWith(ObjectWriter writer, @Nullable Object value) {
            try {
                return writer.writeValueAsBytes(value);
            } catch (IOException unwritable) {
                throw JsonBinding.unwritable(unwritable);
            }
        }

        private T readWith(ObjectReader reader, byte[] json) {
            return readWith(reader, json, false);
        }

        private T readWith(ObjectReader reader, byte[] json, boolean asText) {
            try {
                return asText ? reader.readValue(StoredJson.asText(json)) : reader.readValue(json);
            } catch (IOException unreadable) {
                throw JsonBinding.unreadable(unreadable);
            }
        }
    }
}
