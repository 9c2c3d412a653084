package io.reactorraft.codec;

import io.reactorraft.Codec;

/**
 * A {@link Codec} that writes a value only if it comes back exactly: {@link #encode} and {@link #encodeCommand} decode what they wrote, and
 * throw a {@link LossyValueException} if the copy differs. The codecs from the starter's {@code JsonCodecs} implement this interface.
 *
 * <p>Such a codec knows what belongs to a value, so it can also hash one. If it is the state codec of a
 * {@link io.reactorraft.machine.PureMachine}, the replicas compare those hashes, unless the state machine has
 * {@linkplain io.reactorraft.evolution.HashedState its own}.
 *
 * <p>Implementations must be thread-safe.
 */
public interface ExactCodec<T> extends Codec<T> {

    /** Returns what a caller on another member would get for this result, and throws as {@link #encode} does. */
    default T copy(T result) {
        return decodeResult(encode(result).asReadOnlyBuffer());
    }

    /** Returns a hash that is the same for a value and its decoded copy, in every process with the same {@link #hashShape}. */
    long hash(T value);

    /** Returns a fingerprint of the classes that {@link #hash} covers. Hashes are compared only between members with equal fingerprints. */
    long hashShape();
}
