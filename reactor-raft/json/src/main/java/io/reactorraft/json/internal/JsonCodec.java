package io.reactorraft.json.internal;

import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.codec.ExactCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The codec of one type.
 *
 * <p><b>Threads.</b> Any.
 */
public final class JsonCodec<T> implements EvolvingCodec<T>, ExactCodec<T> {
    /** What the application has made the codec for. */
    public enum Use {
        ANY,
        STRICT,
        /** The state of a state machine. */
        STATE
    }

    private final RoundTrip<T> trip;
    private final Supplier<JsonShape> shape;
    private final JsonMapping mapping;
    private final Use use;

    JsonCodec(RoundTrip<T> trip, Supplier<JsonShape> shape, JsonMapping mapping, Use use) {
        this.trip = trip;
        this.shape = shape;
        this.mapping = mapping;
        this.use = use;
    }

    public JsonCodec<T> strict() {
        return new JsonCodec<>(trip, shape, mapping, Use.STRICT);
    }

    @Override
    public ByteBuffer encode(T value) {
        return use == Use.STATE ? trip.writeState(value) : trip.writeValue(value);
    }

    @Override
    public ByteBuffer encodeCommand(T command) {
        return trip.writeCommand(command);
    }

    @Override
    public T decode(ByteBuffer bytes) {
        return read(bytes, JsonBinding.Surplus.REFUSE);
    }

    @Override
    public T decodeResult(ByteBuffer bytes) {
        return read(bytes, JsonBinding.Surplus.IGNORE);
    }

    @Override
    public T copy(T result) {
        return trip.isAlwaysExact() ? result : ExactCodec.super.copy(result);
    }

    private T read(ByteBuffer bytes, JsonBinding.Surplus surplus) {
        JsonMark mark = JsonMark.of(bytes);
        return trip.read(mark.removeFrom(bytes), mark, surplus);
    }

    @Override
    public long hash(T value) {
        return ValueHash.of(value, trip.layouts());
    }

    @Override
    public long hashShape() {
        return shape.get().ofValues();
    }

    @Override
    public String describe() {
        return schema().description();
    }

    private JsonSchema schema() {
        return new JsonSchema(shape.get().nodes(), mapping, use == Use.STRICT);
    }

    @Override
    public Function<ByteBuffer, List<String>> unreadableParts(String description) {
        JsonSchema other = JsonSchema.parse(description, mapping, use == Use.STRICT);
        if (other == null) {
            return _ -> List.of();
        }
        JsonSchema own = schema();
        return command -> other.misfits(
                trip.exact().binding().readTree(JsonMark.of(command).removeFrom(command)), own);
    }
}
