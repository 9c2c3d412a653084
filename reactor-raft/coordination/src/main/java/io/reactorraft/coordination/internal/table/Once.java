package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.proto.StoredOnce;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the result of a request in a row that the request's own transaction writes. Thread-safe.
 *
 * <p>Release 0.8 knows no callers, and looks only at the row of the bare key. So the first caller of a key gets that row, and a retry takes
 * effect once whichever release it meets. Each further caller of that key gets a row of its own.
 */
record Once(Codecs codecs, Duration window) {

    <R> @Nullable R run(
            Attempt attempt,
            String caller,
            @Nullable String key,
            Object request,
            Class<R> resultType,
            Supplier<? extends @Nullable R> first) {
        byte[] ofCaller = Keyspace.ONCE.keyOfId("a caller", caller);
        OnceRequest asked = OnceRequest.of(request, codecs);
        if (key == null) {
            R result = first.get();
            // An unfit class or too large a result must also fail in a test that sends no key.
            attempt.grow(withResult(result, resultType).getResult().size());
            return result;
        }
        byte[] bareRow = Keyspace.ONCE.keyOfId("an idempotency key", key);
        byte[] ownRow = KeyBytes.concat(ofCaller, KeyBytes.of(key));
        long callerHash =
                RequestHashes.sha256(ownRow).getLong(); // with the key, so a search for a collision serves one key only

        // The own row comes first, because it may outlive the other caller's record in the bare row.
        StoredOnce own = read(attempt, ownRow);
        StoredOnce bare = own == null ? read(attempt, bareRow) : null;
        boolean isTaken = bare != null && bare.hasCallerHash() && bare.getCallerHash() != callerHash;
        StoredOnce remembered = bare == null || isTaken ? own : bare;
        if (remembered != null) {
            return repeat(remembered, asked, resultType);
        }
        R result = first.get();
        StoredOnce stored = withResult(result, resultType)
                .setCallerHash(callerHash)
                .setRequestHash(asked.formerHash())
                .setPropertyHashes(asked.hashes())
                .build();
        attempt.put(isTaken ? ownRow : bareRow, stored.toByteString(), window);
        return result;
    }

    private static @Nullable StoredOnce read(Attempt attempt, byte[] row) {
        ByteString stored = attempt.get(row);
        return stored == null ? null : Stored.parse(StoredOnce.parser(), stored);
    }

    private <R> @Nullable R repeat(StoredOnce remembered, OnceRequest asked, Class<R> resultType) {
        if (!asked.repeats(remembered)) {
            throw new RaftException.Rejected("the idempotency key was used for another request");
        }
        return remembered.hasResult()
                ? codecs.of(resultType)
                        .decodeResult(
                                remembered.getResult().asReadOnlyByteBuffer().slice())
                : null;
    }

    private <R> StoredOnce.Builder withResult(@Nullable R result, Class<R> resultType) {
        StoredOnce.Builder stored = StoredOnce.newBuilder();
        return result == null
                ? stored
                : stored.setResult(ByteString.copyFrom(codecs.of(resultType).encode(result)));
    }
}
