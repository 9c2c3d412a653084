package io.reactorraft.spring;

import io.reactorraft.Codec;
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
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.PropertyNamingStrategy;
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
    private final Map<Type, JsonCodec.LazyShape> shapes = new ConcurrentHashMap<>();
    private final JsonMapper mapper;

    /** Fallback mappers for JSON that exceeds Jackson's default limits, or was written with another property naming strategy. */
    private final Supplier<List<JsonMapper>> others;

    /**
     * Whether the fallback mappers parse a String instead of bytes. Jackson writes a map key with an unpaired surrogate, but can read it
     * only from a String.
     */
    private final boolean othersReadText;

    private final Supplier<JsonMapper> trees;

    /** Creates the starter's default codecs, whose format does not depend on any application setting. */
    public Jackson3Codecs() {
        this(Jackson3Format.mapper(null), SingletonSupplier.of(() -> Jackson3Format.fallbacks(null)));
    }

    /** Creates codecs that use this mapper. Do not change its settings while a log or snapshot contains its output. */
    public Jackson3Codecs(JsonMapper mapper) {
        this(mapper, List::of);
    }

    private Jackson3Codecs(JsonMapper mapper, Supplier<List<JsonMapper>> others) {
        this(mapper, others, false);
    }

    private Jackson3Codecs(JsonMapper mapper, Supplier<List<JsonMapper>> others, boolean othersReadText) {
        this.othersReadText = othersReadText;
        this.mapper = mapper;
        this.others = others;
        this.trees = SingletonSupplier.of(() -> Jackson3Format.forTrees(mapper));
    }

    /**
     * Creates the default codecs, but writes properties under the names that the given mapper uses. The codecs can read all names.
     */
    public static Jackson3Codecs withNamesOf(JsonMapper application) {
        PropertyNamingStrategy names = application.serializationConfig().getPropertyNamingStrategy();
        return new Jackson3Codecs(
                Jackson3Format.mapper(names), SingletonSupplier.of(() -> Jackson3Format.fallbacks(names)));
    }

    /**
     * Returns separate codecs for a {@link JsonMachine}, because its additions, such as type ids, must not change the format of existing
     * logs.
     */
    Jackson3Codecs forMachines() {
        return new Jackson3Codecs(
                Jackson3MachineFormat.addTo(mapper),
                SingletonSupplier.of(() -> Stream.concat(Stream.of(mapper), others.get().stream())
                        .map(Jackson3MachineFormat::addTo)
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
        return new JsonCodec<>(resolved, new Binding<>(resolved), new Jackson3Types(mapper), shapes);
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
                    tokens.streamReadConstraints().validateStringLength(tokens.getStringLength());
                    if (tokens.streamReadContext().getNestingDepth() > ReadLimits.SAFE_DEPTH) {
                        return true;
                    }
                }
                return false;
            } catch (JacksonException refused) {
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
            } catch (JacksonException unwritable) {
                throw JsonBinding.unwritable(unwritable);
            }
        }

        private T readWith(ObjectReader reader, byte[] json) {
            return readWith(reader, json, false);
        }

        private T readWith(ObjectReader reader, byte[] json, boolean asText) {
            try {
                return asText ? reader.readValue(StoredJson.asText(json)) : reader.readValue(json);
            } catch (JacksonException unreadable) {
                throw JsonBinding.unreadable(unreadable);
            }
        }
    }
}
