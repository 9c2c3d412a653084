package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.spi.GroupStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes, reads and removes blobs, which hold data that is too large for the group's record: the saved state, and the
 * base of the claims. A blob is split into pieces, and each piece is a separate record in the store.
 *
 * <p>The store cannot write several records atomically. So a piece never changes, and a blob counts only once the
 * group's record names the blob. A write that is incomplete, lands late or comes from a replaced group therefore does
 * no harm. {@link SavedStates} and {@link ClaimWriter} write blobs, and {@link Sweeper} removes them.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
final class Blobs {

    /** The kind of blob that holds a saved state. A kind is the prefix of the names of the blob's pieces. */
    static final String STATE = "state-";

    /** The kind of blob that holds the base of the claims. */
    static final String CLAIMS = "claims-";

    /**
     * The maximum size of a piece. A driver may send bytes as text of twice their size, and MySQL may limit a packet to
     * 1 MiB.
     */
    static final int PIECE_BYTES = GroupStore.MAX_VALUE_BYTES / 2;

    /**
     * How often a failed call for one piece is retried. Without retries, even rare errors would fail nearly every blob
     * that has many pieces.
     */
    static final int RETRIES = 2;

    private final StoreCalls calls;

    /** The names of the pieces that failed writes may have left in the store. */
    private final ArrayDeque<String> abandoned = new ArrayDeque<>();

    /** Counts the blobs that this instance has begun to write, so that each blob gets a unique writer name. */
    private long blobCount;

    Blobs(StoreCalls calls) {
        this.calls = calls;
    }

    /** Returns the name of the record that holds this piece of the blob. Pieces are counted from zero. */
    static String recordOf(String kind, BlobName name, int piece) {
        return kind + name.getPosition().getFirstTerm() + "-"
                + name.getPosition().getIndex() + "-" + name.getWriter() + "-" + piece;
    }

    /** Returns a name for a blob or a log that no other writer uses. */
    String newWriter(String memberId) {
        return memberId + "." + ++blobCount;
    }

    /** Writes a new blob, and emits its name. Call {@link #removeAbandoned} first. */
    Mono<BlobName> write(String kind, StatePosition position, String memberId, Flux<ByteString> pieces) {
        return Mono.defer(() -> {
            BlobName.Builder name = BlobName.newBuilder()
                    .setPosition(position)
                    .setWriter(newWriter(memberId))
                    .setTimeMillis(calls.context().millis());
            BlobName empty = name.build();
            List<String> begun = new ArrayList<>();
            boolean[] hadFailure = {false};
            // A failed call may have been a failover, which has lost the pieces before it.
            Mono<Void> check = Mono.defer(() -> Flux.range(0, hadFailure[0] ? name.getPieces() : 0)
                    .concatMap(piece -> read(kind, empty, piece), 0)
                    .onErrorMap(
                            UnreadableException.class, lost -> new IllegalStateException("the store has lost a piece"))
                    .then());
            return pieces.publishOn(calls.context().control(), 1)
                    .concatMap(
                            piece -> {
                                String record = recordOf(kind, empty, name.getPieces());
                                name.setPieces(name.getPieces() + 1).setBytes(name.getBytes() + piece.size());
                                begun.add(record);
                                return calls.create(record, piece)
                                        .doOnError(error -> hadFailure[0] = true)
                                        .retry(RETRIES);
                            },
                            0)
                    .then(check)
                    .doOnError(error -> abandoned.addAll(begun))
                    .then(Mono.fromSupplier(name::build));
        });
    }

    /** Cuts bytes that come in portions of any size into pieces. */
    static Flux<ByteString> inPieces(Flux<ByteString> bytes) {
        return Flux.defer(() -> {
            ByteString[] rest = {ByteString.EMPTY};
            return bytes.concatMapIterable(
                            portion -> {
                                ByteString all = rest[0].concat(portion);
                                int whole = all.size() - all.size() % PIECE_BYTES;
                                rest[0] = all.substring(whole);
                                return cut(all.substring(0, whole));
                            },
                            1)
                    .concatWith(Flux.defer(() -> Flux.fromIterable(cut(rest[0]))));
        });
    }

    static List<ByteString> cut(ByteString bytes) {
        List<ByteString> pieces = new ArrayList<>();
        for (int from = 0; from < bytes.size(); from += PIECE_BYTES) {
            pieces.add(bytes.substring(from, Math.min(bytes.size(), from + PIECE_BYTES)));
        }
        return pieces;
    }

    /**
     * Returns the name that the blob will have after this number of bytes is appended. The old name stays valid, and
     * still refers to the old bytes.
     */
    static BlobName extended(BlobName name, int bytes) {
        return name.toBuilder()
                .setPieces(name.getPieces() + (bytes + PIECE_BYTES - 1) / PIECE_BYTES)
                .setBytes(name.getBytes() + bytes)
                .build();
    }

    /**
     * Writes the appended bytes of an {@link #extended} blob. A failed write may still land later, so the caller must
     * retry with the same bytes.
     */
    Mono<Void> append(String kind, BlobName extended, ByteString bytes) {
        List<ByteString> pieces = cut(bytes);
        return Flux.range(0, pieces.size())
                .concatMap(piece -> calls.create(
                                recordOf(kind, extended, extended.getPieces() - pieces.size() + piece),
                                pieces.get(piece))
                        .retry(RETRIES))
                .then();
    }

    /** Removes the pieces of failed writes, so that repeated failures do not fill the store. */
    Mono<Void> removeAbandoned() {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(abandoned)))
                .concatMap(record -> calls.removeAll(List.of(record)).doOnSuccess(done -> abandoned.remove(record)))
                .then();
    }

    /** Reads one piece, or fails with an {@link UnreadableException}. */
    Mono<ByteString> read(String kind, BlobName name, int piece) {
        String record = recordOf(kind, name, piece);
        return calls.read(record)
                .retry(RETRIES)
                .map(row -> RecordEnvelope.open(record, row.value()))
                .switchIfEmpty(Mono.error(() -> UnreadableException.damaged(record, "it is missing")));
    }

    /** Reads all pieces, one at a time. */
    static Flux<ByteString> readAll(String kind, BlobName name, IntFunction<Mono<ByteString>> pieces) {
        return Flux.defer(() -> {
            long[] bytes = {0};
            return Flux.range(0, name.getPieces())
                    .concatMap(pieces::apply, 0)
                    .doOnNext(piece -> bytes[0] += piece.size())
                    .concatWith(Mono.fromRunnable(() -> {
                        if (bytes[0] != name.getBytes()) {
                            throw UnreadableException.damaged(
                                    recordOf(kind, name, 0),
                                    "with its further pieces it has " + bytes[0] + " of " + name.getBytes() + " bytes");
                        }
                    }));
        });
    }

    /** Emits whether the store has any piece of this kind for the group. */
    Mono<Boolean> hasAny(String kind) {
        return calls.names().map(names -> names.stream().anyMatch(name -> name.startsWith(kind)));
    }
}
