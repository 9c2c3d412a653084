package io.reactorraft.testkit;

import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** Makes a codec of texts an evolving one. {@code unknown} names the properties of a text that the codec would drop. */
record Evolving<C>(Codec<C> codec, boolean isStrict, Function<String, List<String>> unknown)
        implements EvolvingCodec<C> {
    @Override
    public ByteBuffer encode(C value) {
        return codec.encode(value);
    }

    @Override
    public C decode(ByteBuffer bytes) {
        return codec.decode(bytes);
    }

    @Override
    public long shape() {
        return 1;
    }

    @Override
    public List<String> unknownProperties(ByteBuffer command) {
        return unknown.apply(Codec.utf8().decode(command));
    }
}
