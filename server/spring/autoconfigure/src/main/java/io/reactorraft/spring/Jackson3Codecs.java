package io.reactorraft.spring;

import io.reactorraft.Codec;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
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
 * Codecs that write and read JSON as a mapper of Jackson 3 does.
 *
 * <p>The starter has a mapper of its own for them. Define a bean of this type if the log has to be in another format:
 *
 * <pre>{@code
 * @Bean
 * JsonCodecs jsonCodecs(JsonMapper mapper) {
 *     return new Jackson3Codecs(mapper);
 * }
 * }</pre>
 *
 * <p>From then on, whatever changes the mapper changes how the log is read.
 */
public final class Jackson3Codecs implements JsonCodecs {
    private final JsonMapper mapper;

    /** Read what exceeds Jackson's default limits, or was written with other names for the same properties. */
    private final Supplier<List<JsonMapper>> others;

    /** Codecs as the starter has them. No setting of the application changes what they write and read. */
    public Jackson3Codecs() {
        this(Jackson3Format.mapper(null), SingletonSupplier.of(() -> Jackson3Format.fallbacks(null)));
    }

    /** Codecs with this mapper, whose settings must not change while a log or a snapshot holds what it wrote. */
    public Jackson3Codecs(JsonMapper mapper) {
        this(mapper, List::of);
    }

    private Jackson3Codecs(JsonMapper mapper, Supplier<List<JsonMapper>> others) {
        this.mapper = mapper;
        this.others = others;
    }

    /**
     * Codecs as the starter has them, which write the names that this mapper gives to properties. Members of the first release know no
     * others, and would pass over them in silence. These codecs read all names.
     */
    public static Jackson3Codecs withNamesOf(JsonMapper application) {
        PropertyNamingStrategy names = application.serializationConfig().getPropertyNamingStrategy();
        return new Jackson3Codecs(
                Jackson3Format.mapper(names), SingletonSupplier.of(() -> Jackson3Format.fallbacks(names)));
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
        return new Json<>(
                resolved,
                mapper.writerFor(resolved),
                mapper.readerFor(resolved),
                mapper.reader(),
                others,
                new DefaultReadLimits(resolved.toCanonical()));
    }

    private record Json<T>(
            JavaType type,
            ObjectWriter writer,
            ObjectReader reader,
            ObjectReader plain,
            Supplier<List<JsonMapper>> others,
            DefaultReadLimits limits)
            implements Codec<T> {

        @Override
        public ByteBuffer encode(T value) {
            byte[] json = write(value);
            JacksonException refusal = exceededLimit(json);
            if (refusal != null) {
                readWithOthers(json, refusal);
                limits.exceeded(refusal);
            }
            return ByteBuffer.wrap(json);
        }

        @Override
        public ByteBuffer encodeCommand(T command) {
            byte[] json = write(command);
            byte[] again = write(readCommand(json));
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
            } catch (JacksonException unwritable) {
                throw new IllegalArgumentException("cannot be written as JSON: " + unwritable.getMessage(), unwritable);
            }
        }

        private T read(byte[] json) {
            try {
                return reader.readValue(json);
            } catch (JacksonException unreadable) {
                return readWithOthers(json, unreadable);
            }
        }

        /** Members of earlier releases would halt at a command beyond the limits. */
        private T readCommand(byte[] json) {
            try {
                return reader.readValue(json);
            } catch (JacksonException unreadable) {
                if (isLimit(unreadable)) {
                    throw refusal(unreadable);
                }
                return readWithOthers(json, unreadable);
            }
        }

        private T readWithOthers(byte[] json, JacksonException unreadable) {
            for (JsonMapper other : others.get()) {
                try {
                    return other.readerFor(type).readValue(json);
                } catch (JacksonException neither) {
                    unreadable.addSuppressed(neither);
                }
            }
            throw refusal(unreadable);
        }

        /** Returns the error with which a limit of the mapper refuses this JSON, or null. */
        private @Nullable JacksonException exceededLimit(byte[] json) {
            try {
                if (mayExceedLimit(json)) {
                    reader.readValue(json);
                }
                return null;
            } catch (JacksonException | StackOverflowError unreadable) {
                if (DefaultReadLimits.isCausedBy(unreadable, StackOverflowError.class)) {
                    throw new IllegalArgumentException("cannot be read as JSON: it is nested too deeply", unreadable);
                }
                return unreadable instanceof JacksonException refusal && isLimit(refusal) ? refusal : null;
            }
        }

        /** A scan is cheaper than building the value, but cannot decide: binary data is exempt from the limit of strings. */
        private boolean mayExceedLimit(byte[] json) {
            try (JsonParser tokens = plain.createParser(json)) {
                while (tokens.nextToken() != null) {
                    tokens.streamReadConstraints().validateStringLength(tokens.getStringLength());
                    if (tokens.streamReadContext().getNestingDepth() > DefaultReadLimits.SAFE_DEPTH) {
                        return true;
                    }
                }
                return false;
            } catch (JacksonException refused) {
                return true;
            }
        }

        private static boolean isLimit(JacksonException error) {
            return DefaultReadLimits.isCausedBy(error, StreamConstraintsException.class);
        }

        private static IllegalArgumentException refusal(JacksonException unreadable) {
            return new IllegalArgumentException("cannot be read as JSON: " + unreadable.getMessage(), unreadable);
        }

        private @Nullable Object tree(byte[] json) {
            try {
                return plain.forType(Object.class).readValue(json);
            } catch (JacksonException unreadable) {
                throw refusal(unreadable);
            }
        }
    }
}
