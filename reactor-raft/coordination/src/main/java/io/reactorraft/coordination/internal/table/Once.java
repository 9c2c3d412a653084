package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.proto.StoredOnce;
import io.reactorraft.coordination.table.RowCodec;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Remembers the result of a request in a row that the request's own transaction writes. Thread-safe. */
record Once(Codecs codecs, Duration window) {

    private static final int REQUEST_DOMAIN = 201;

    <R> @Nullable R run(
            Attempt attempt,
            String caller,
            @Nullable String key,
            Object request,
            Class<R> resultType,
            Supplier<? extends @Nullable R> first) {
        if (key == null) {
            return first.get();
        }
        byte[] row = Keyspace.ONCE.keyOfId("an idempotency key", key);
        long hash = hashOf(request);
        ByteString remembered = attempt.get(row);
        if (remembered != null) {
            StoredOnce stored = Stored.parse(StoredOnce.parser(), remembered);
            if (stored.getRequestHash() != hash) {
                throw new RaftException.Rejected("the idempotency key was used for another request");
            }
            return stored.hasResult()
                    ? codecs.of(resultType)
                            .decodeResult(
                                    stored.getResult().asReadOnlyByteBuffer().slice())
                    : null;
        }
        R result = first.get();
        StoredOnce.Builder stored = StoredOnce.newBuilder().setRequestHash(hash);
        if (result != null) {
            stored.setResult(ByteString.copyFrom(codecs.of(resultType).encode(result)));
        }
        attempt.put(row, stored.build().toByteString(), window);
        return result;
    }

    private long hashOf(Object request) {
        Class<?> type = Codecs.classOf(request);
        Codec<Object> codec = codecs.ofAny(type);
        return Digest.of(REQUEST_DOMAIN)
                .add(ByteString.copyFromUtf8(Codecs.nameOf(type)))
                .add(ByteString.copyFrom(
                        codec instanceof RowCodec<Object> own ? own.encodeCanonical(request) : codec.encode(request)))
                .value();
    }
}
