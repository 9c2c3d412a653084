package io.reactorraft.spring;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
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

    /** Read what exceeds Jackson's default limits, or was written with other names for the same properties. */
    private final Supplier<List<ObjectMapper>> others;

    /** Codecs as the starter has them. No setting of the application changes what they write and read. */
    public Jackson2Codecs() {
        this(Jackson2Format.mapper(null), SingletonSupplier.of(() -> Jackson2Format.fallbacks(null)));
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
        PropertyNamingStrategy names = application.getPropertyNamingStrategy();
        return new Jackson2Codecs(
                Jackson2Format.mapper(names), SingletonSupplier.of(() -> Jackson2Format.fallbacks(names)));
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
            Supplier<List<ObjectMapper>> others,
            DefaultReadLimits limits)
            implements Codec<T> {

        @Override
        public ByteBuffer encode(T value) {
            byte[] json = write(value);
            IOException refusal = exceededLimit(json);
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
            } catch (JsonProcessingException unwritable) {
                throw new IllegalArgumentException("cannot be written as JSON: " + unwritable.getMessage(), unwritable);
            }
        }

        private T read(byte[] json) {
            try {
                return reader.readValue(json);
            } catch (IOException unreadable) {
                return readWithOthers(json, unreadable);
            }
        }

        /** Members of earlier releases would halt at a command beyond the limits. */
        private T readCommand(byte[] json) {
            try {
                return reader.readValue(json);
            } catch (IOException unreadable) {
                if (isLimit(unreadable)) {
                    throw refusal(unreadable);
                }
                return readWithOthers(json, unreadable);
            }
        }

        private T readWithOthers(byte[] json, IOException unreadable) {
            for (ObjectMapper other : others.get()) {
                try {
                    return other.readerFor(type).readValue(json);
                } catch (IOException neither) {
                    unreadable.addSuppressed(neither);
                }
            }
            throw refusal(unreadable);
        }

        /** Returns the error with which a limit of the mapper refuses this JSON, or null. */
        private @Nullable IOException exceededLimit(byte[] json) {
            try {
                if (mayExceedLimit(json)) {
                    reader.readValue(json);
                }
                return null;
            } catch (IOException | StackOverflowError unreadable) {
                if (DefaultReadLimits.isCausedBy(unreadable, StackOverflowError.class)) {
                    throw new IllegalArgumentException("cannot be read as JSON: it is nested too deeply", unreadable);
                }
                return unreadable instanceof IOException refusal && isLimit(refusal) ? refusal : null;
            }
        }

        /** A scan is cheaper than building the value, but cannot decide: binary data is exempt from the limit of strings. */
        private boolean mayExceedLimit(byte[] json) {
            try (JsonParser tokens = plain.createParser(json)) {
                while (tokens.nextToken() != null) {
                    if (tokens.hasToken(JsonToken.VALUE_STRING)) {
                        tokens.streamReadConstraints().validateStringLength(tokens.getTextLength());
                    }
                    if (tokens.getParsingContext().getNestingDepth() > DefaultReadLimits.SAFE_DEPTH) {
                        return true;
                    }
                }
                return false;
            } catch (IOException refused) {
                return true;
            }
        }

        private static boolean isLimit(IOException error) {
            return DefaultReadLimits.isCausedBy(error, StreamConstraintsException.class);
        }

        private static IllegalArgumentException refusal(IOException unreadable) {
            return new IllegalArgumentException("cannot be read as JSON: " + unreadable.getMessage(), unreadable);
        }

        private @Nullable Object tree(byte[] json) {
            try {
                return plain.forType(Object.class).readValue(json);
            } catch (IOException unreadable) {
                throw refusal(unreadable);
            }
        }
    }
}
