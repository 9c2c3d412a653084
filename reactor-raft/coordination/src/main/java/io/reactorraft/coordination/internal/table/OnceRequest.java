package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.proto.StoredOnce;
import io.reactorraft.coordination.table.RowCodec;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * A request of {@link Once}, which tells whether it repeats a remembered request.
 *
 * @param name the stored name of its class
 */
record OnceRequest(Object value, Codec<Object> codec, String name, ByteString canonical) {

    private static final int REQUEST_DOMAIN = 201;

    static OnceRequest of(Object value, Codecs codecs) {
        Class<?> type = Codecs.classOf(value);
        Codec<Object> codec = codecs.ofAny(type);
        ByteBuffer canonical = codec instanceof RowCodec<Object> own ? own.encodeCanonical(value) : codec.encode(value);
        return new OnceRequest(value, codec, Codecs.nameOf(type), ByteString.copyFrom(canonical));
    }

    /** Returns the hash that release 0.8 compares. A caller can make it collide, so it decides only where no other hash is stored. */
    long formerHash() {
        return formerHashOf(canonical);
    }

    private long formerHashOf(ByteString form) {
        return Digest.of(REQUEST_DOMAIN)
                .add(ByteString.copyFromUtf8(name))
                .add(form)
                .value();
    }

    ByteString hashes() {
        return strongHashes().encode();
    }

    boolean repeats(StoredOnce remembered) {
        if (!remembered.getPropertyHashes().isEmpty()) {
            return strongHashes().match(remembered.getPropertyHashes());
        }
        long hash = remembered.getRequestHash();
        return hash == formerHash()
                || (codec instanceof RowCodec<Object> own
                        && own.earlierForms(value).anyMatch(form -> hash == formerHashOf(ByteString.copyFrom(form))));
    }

    private RequestHashes strongHashes() {
        return new RequestHashes(
                name,
                canonical,
                codec instanceof RowCodec<Object> own ? own.properties(canonical.asReadOnlyByteBuffer()) : Map.of());
    }
}
