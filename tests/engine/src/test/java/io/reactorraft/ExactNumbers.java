package io.reactorraft;

import io.reactorraft.codec.ExactCodec;
import io.reactorraft.codec.LossyValueException;
import java.nio.ByteBuffer;

/** An exact codec that refuses negative numbers. Its hash depends on its shape, as that of a changed class would. */
public class ExactNumbers implements ExactCodec<Long> {
    private final long shape;

    public ExactNumbers(long shape) {
        this.shape = shape;
    }

    @Override
    public ByteBuffer encode(Long value) {
        if (value < 0) {
            throw new LossyValueException("the sign would be lost", null);
        }
        return Codec.int64().encode(value);
    }

    @Override
    public Long decode(ByteBuffer bytes) {
        return Codec.int64().decode(bytes);
    }

    @Override
    public long hash(Long value) {
        return value * shape;
    }

    @Override
    public long hashShape() {
        return shape;
    }
}
