package io.reactorraft.testkit;

import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** Makes a codec of texts an evolving one. Its description is the one word that it cannot read. */
record Evolving<C>(Codec<C> codec, String unknown) implements EvolvingCodec<C> {
    @Override
    public ByteBuffer encode(C value) {
        return codec.encode(value);
    }

    @Override
    public C decode(ByteBuffer bytes) {
        return codec.decode(bytes);
    }

    @Override
    public String describe() {
        return unknown;
    }

    @Override
    public Function<ByteBuffer, List<String>> unreadableParts(String description) {
        return command -> !description.isEmpty() && Codec.utf8().decode(command).contains(description)
                ? List.of(description)
                : List.of();
    }
}
