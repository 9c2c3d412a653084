package io.reactorraft.spring;

import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonMark;
import io.reactorraft.spring.internal.json.JsonReader;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The codec of one type, for both versions of Jackson.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonCodec<T> implements EvolvingCodec<T>, ExactCodec<T> {
    /** What the application has made the codec for. */
    enum Use {
        ANY,
        STRICT,
        /** The state of a {@link JsonMachine}. */
        STATE
    }

    private final RoundTrip<T> trip;
    private final JsonShape.Lazy shape;
    private final Use use;

    JsonCodec(RoundTrip<T> trip, JsonShape.Lazy shape, Use use) {
        this.trip = trip;
        this.shape = shape;
        this.use = use;
    }

    JsonCodec<T> strict() {
        return new JsonCodec<>(trip, shape, Use.STRICT);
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
        return shape.described().ofValues();
    }

    @Override
    public boolean isStrict() {
        return use == Use.STRICT;
    }

    @Override
    public long shape() {
        return shape.fingerprint();
    }

    @Override
    public List<String> unknownProperties(ByteBuffer command) {
        JsonMark mark = JsonMark.of(command);
        JsonReader<T> reader = mark == JsonMark.NONE ? trip.former().get(0) : trip.exact();
        List<String> dropped = DroppedProperties.of(
                mark.removeFrom(command),
                reader.binding(),
                json -> reader.read(json, JsonBinding.Surplus.IGNORE),
                shape.described().typeIdProperties(),
                trip.layouts());
        return mark != JsonMark.NONE
                ? dropped
                : dropped.stream()
                        .filter(path -> !shape.described().isOfHelper(path.substring(path.lastIndexOf('.') + 1)))
                        .toList();
    }
}
