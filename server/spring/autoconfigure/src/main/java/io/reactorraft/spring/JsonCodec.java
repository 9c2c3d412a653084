package io.reactorraft.spring;

import io.reactorraft.codec.EvolvingCodec;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * The codec of one type, for both versions of Jackson.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonCodec<T> implements EvolvingCodec<T> {
    private final JsonBinding<T> binding;
    private final LazyShape shape;
    private final HiddenFields hiddenFields;
    private final boolean isStrict;

    /** Creates a codec. All codecs of a mapper share {@code shapes}, a cache of type descriptions, whose fingerprints read class files. */
    JsonCodec(Type type, JsonBinding<T> binding, JsonTypes types, Map<Type, LazyShape> shapes) {
        this(
                binding,
                shapes.computeIfAbsent(type, first -> new LazyShape(type, types)),
                new HiddenFields(types),
                false);
    }

    /** The description of how a type is decoded, and its fingerprint. Each is computed on first use. */
    static final class LazyShape {
        private final Supplier<JsonShape> described;
        private final Supplier<Long> fingerprint;

        LazyShape(Type type, JsonTypes types) {
            this.described = SingletonSupplier.of(() -> JsonShape.of(type, types));
            this.fingerprint = SingletonSupplier.of(() -> described.get().fingerprint());
        }
    }

    private JsonCodec(JsonBinding<T> binding, LazyShape shape, HiddenFields hiddenFields, boolean isStrict) {
        this.binding = binding;
        this.shape = shape;
        this.hiddenFields = hiddenFields;
        this.isStrict = isStrict;
    }

    JsonCodec<T> strict() {
        return new JsonCodec<>(binding, shape, hiddenFields, true);
    }

    /** Throws an {@link IllegalArgumentException} if encoding and decoding the state would lose some of its data. */
    void requireWholeState(T state) {
        byte[] json = binding.write(state);
        T copy = read(json);
        strict().requireWhole(state, json, copy);
        StateTraits.requireSame(state, copy);
    }

    @Override
    public boolean isStrict() {
        return isStrict;
    }

    @Override
    public long shape() {
        return shape.fingerprint.get();
    }

    @Override
    public List<String> unknownProperties(ByteBuffer command) {
        return DroppedProperties.of(
                bytes(command.duplicate()),
                binding,
                this::read,
                shape.described.get().typeIdProperties());
    }

    @Override
    public ByteBuffer encode(T value) {
        byte[] json = binding.write(value);
        IllegalArgumentException refusal = exceededLimit(json);
        if (refusal != null) {
            readWithOthers(json, refusal);
        }
        return ByteBuffer.wrap(json);
    }

    @Override
    public ByteBuffer encodeCommand(T command) {
        byte[] json = binding.write(command);
        requireWhole(command, json, readCommand(json));
        return ByteBuffer.wrap(json);
    }

    private void requireWhole(T value, byte[] json, T copy) {
        byte[] again = binding.write(copy);
        if (!Arrays.equals(json, again)) {
            requireAll(json, again);
        }
        hiddenFields.check(value, copy, isStrict, () -> emptyObjects(binding.readTree(json)));
    }

    /**
     * Throws if the re-encoded JSON has lost data. Unless the codec is from {@link JsonCodecs#strict(Class)}, it tolerates what earlier
     * releases tolerated, such as a decimal that an {@code Object} property rounds to a double.
     */
    private void requireAll(byte[] json, byte[] again) {
        if (isStrict) {
            StoredJson.requireSame(binding.typeName(), binding.readTree(json), binding.readTree(again));
        } else {
            StoredJson.requireAll(
                    binding.typeName(), binding.readTreeWithSettings(json), binding.readTreeWithSettings(again));
        }
    }

    @Override
    public T decode(ByteBuffer bytes) {
        return read(bytes(bytes));
    }

    /** Counts the empty objects in a JSON tree. An object that has only a type id counts as empty. */
    private long emptyObjects(@Nullable Object tree) {
        if (tree instanceof Map<?, ?> object) {
            return object.isEmpty() || shape.described.get().typeIdProperties().containsAll(object.keySet())
                    ? 1
                    : object.values().stream().mapToLong(this::emptyObjects).sum();
        }
        return tree instanceof List<?> list
                ? list.stream().mapToLong(this::emptyObjects).sum()
                : 0;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] json = new byte[buffer.remaining()];
        buffer.get(json);
        return json;
    }

    private T read(byte[] json) {
        try {
            return binding.read(json);
        } catch (IllegalArgumentException unreadable) {
            return readWithOthers(json, unreadable);
        }
    }

    /**
     * Decodes a new command and enforces Jackson's read limits, which bound what one client can make every member parse.
     */
    private T readCommand(byte[] json) {
        try {
            return binding.read(json);
        } catch (IllegalArgumentException unreadable) {
            if (binding.isLimit(unreadable)) {
                throw unreadable;
            }
            return readWithOthers(json, unreadable);
        }
    }

    private T readWithOthers(byte[] json, IllegalArgumentException unreadable) {
        for (Function<byte[], T> other : binding.otherReaders()) {
            try {
                return other.apply(json);
            } catch (IllegalArgumentException neither) {
                unreadable.addSuppressed(neither);
            }
        }
        throw unreadable;
    }

    /** Returns the error with which a limit of the mapper refuses this JSON, or null. */
    private @Nullable IllegalArgumentException exceededLimit(byte[] json) {
        try {
            if (binding.mayExceedLimit(json)) {
                binding.read(json);
            }
            return null;
        } catch (IllegalArgumentException | StackOverflowError unreadable) {
            if (ReadLimits.isCausedBy(unreadable, StackOverflowError.class)) {
                throw new IllegalArgumentException("cannot be read as JSON: it is nested too deeply", unreadable);
            }
            return unreadable instanceof IllegalArgumentException refusal && binding.isLimit(refusal) ? refusal : null;
        }
    }
}
