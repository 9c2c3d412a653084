package io.reactorraft.coordination.table;

import io.reactorraft.Codec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A codec that describes its class, so that tables can keep rows whole while that class changes from release to release. The starter's
 * JSON implements it. With a plain {@link Codec}, the codec alone must read and keep what other releases wrote.
 *
 * <p>The group records each <em>shape</em> that a table has had, and each row names its shape. {@link #decode} gets the rows of this
 * shape and of shapes that were recorded earlier. Implementations must be thread-safe.
 */
public interface RowCodec<T> extends Codec<T> {

    /** Encodes the request of {@link Tables#once}. Equal values must give equal bytes in every process, also if they contain sets. */
    default ByteBuffer encodeCanonical(T request) {
        return encode(request);
    }

    /**
     * Splits the result of {@link #encodeCanonical} into the value at each path of its class, including those that are null. If the class
     * gains a property, the other paths must keep their bytes. {@link Tables#once} then recognizes a retry by the paths that both classes
     * have. If the map is empty, requests are only compared as a whole.
     */
    default Map<String, ByteBuffer> properties(ByteBuffer canonical) {
        return Map.of();
    }

    /**
     * Returns a bounded number of canonical forms that this request may have had before its class gained properties with defaults.
     * {@link Tables#once} tries them on a request that release 0.8 has stored without its {@link #properties}.
     */
    default Stream<ByteBuffer> earlierForms(T request) {
        return Stream.empty();
    }

    /**
     * Decodes a row that an operator has written. No release vouches for it, so the codec must not guess: it returns exactly what was
     * meant, or throws an {@link IllegalArgumentException} that names the property and the cause.
     */
    default T decodeInput(ByteBuffer row) {
        return decode(row);
    }

    /** Describes what this codec reads and writes. Equal classes must give equal texts in every process. */
    String shape();

    /**
     * Says what would be lost or misread if this codec took over the rows of an earlier shape, with a cure for each. If the list is not
     * empty, this shape is not recorded, and the table cannot be used.
     *
     * @param earlier empty for a plain codec
     */
    List<String> lossesFrom(String earlier);

    /** Returns the access to rows whose shape was recorded after this one, as in a rollout or after a rollback. The result is cached. */
    LaterRows<T> later(String shape);

    /** The rows of one later shape. {@link #decode} and {@link #rewrite} throw if they would lose or misread data, with a message that quotes no data. */
    interface LaterRows<T> {

        /** Decodes a row, and passes over what this release does not know. */
        T decode(ByteBuffer row);

        /** Returns whether the row has data that {@link #decode} passes over. */
        boolean hasUnknown(ByteBuffer row);

        /** Encodes a value that replaces the row, and keeps what this release does not know. The result has the later shape. */
        ByteBuffer rewrite(ByteBuffer row, T value);
    }
}
