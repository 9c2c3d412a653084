package io.reactorraft;

import io.reactorraft.codec.ExactCodec;
import io.reactorraft.codec.LossyValueException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** An exact codec that refuses a text with a question mark, and counts its calls. */
public final class PickyCodec implements ExactCodec<String> {
    public static final String PATH = "text.mark";

    public final AtomicInteger encoded = new AtomicInteger();
    public final AtomicInteger decoded = new AtomicInteger();

    @Override
    public ByteBuffer encode(String text) {
        encoded.incrementAndGet();
        if (text.contains("?")) {
            throw new LossyValueException(PATH + " would be lost", new IllegalStateException(text));
        }
        return Codec.utf8().encode(text);
    }

    @Override
    public String decode(ByteBuffer bytes) {
        decoded.incrementAndGet();
        return Codec.utf8().decode(bytes);
    }

    @Override
    public long hash(String text) {
        return text.hashCode();
    }

    @Override
    public long hashShape() {
        return 1;
    }
}
