package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.spi.GroupStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes, reads and removes blobs, which hold data that is too large for the group's record: the saved state, and the
 * base of the claims. A blob is split into pieces, and each piece is a separate record in the store.
 *
 * <p>The store cannot write several records atomically. So a piece never changes, and a blob counts only once the
 * group's record names the blob. A write that is incomplete, lands late or comes from a replaced group therefore does
 * no harm. {@link StateSaver}, {@link ClaimWriter} and {@link ShutdownSave} write blobs, and a takeover reads them.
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

    /** Parses the name of a piece. The groups of the pattern are the kind, the first term, the index and the writer. */
    private static final Pattern NAME = Pattern.compile("(state-|claims-)([0-9]{1,18})-([0-9]{1,18})-(.+)-[0-9]+");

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

    /**
     * Writes a new blob, and emits its name. The pieces of earlier failed writes are removed first, so that repeated
     * failures do not fill the store.
     */
    Mono<BlobName> write(String kind, StatePosition position, String memberId, ByteString bytes) {
        return removeAbandoned().then(Mono.defer(() -> {
            BlobName name = BlobName.newBuilder()
                    .setPosition(position)
                    .setWriter(memberId + "." + ++blobCount)
                    .setPieces(piecesOf(bytes.size()))
                    .setBytes(bytes.size())
                    .setTimeMillis(calls.context().millis())
                    .build();
            List<String> begun = new ArrayList<>();
            return put(kind, name, bytes, begun::add)
                    .doOnError(error -> abandoned.addAll(begun))
                    .thenReturn(name);
        }));
    }

    /**
     * Returns the name that the blob will have after this number of bytes is appended. The old name stays valid, and
     * still refers to the old bytes.
     */
    static BlobName extended(BlobName name, int bytes) {
        return name.toBuilder()
                .setPieces(name.getPieces() + piecesOf(bytes))
                .setBytes(name.getBytes() + bytes)
                .build();
    }

    /**
     * Writes the appended bytes of an {@link #extended} blob. A failed write may still land later, so the caller must
     * retry with the same bytes.
     */
    Mono<Void> append(String kind, BlobName extended, ByteString bytes) {
        return put(kind, extended, bytes, record -> {});
    }

    private static int piecesOf(int bytes) {
        return (bytes + PIECE_BYTES - 1) / PIECE_BYTES;
    }

    /**
     * Writes the bytes as the last pieces of the blob. The result of each compare-and-set is ignored: no other writer
     * uses this name, so an existing piece comes from an earlier attempt and has the same bytes.
     */
    private Mono<Void> put(String kind, BlobName name, ByteString lastBytes, Consumer<String> begins) {
        int pieces = piecesOf(lastBytes.size());
        return Flux.range(0, pieces)
                .concatMap(piece -> {
                    String record = recordOf(kind, name, name.getPieces() - pieces + piece);
                    int from = piece * PIECE_BYTES;
                    ByteString body = lastBytes.substring(from, Math.min(lastBytes.size(), from + PIECE_BYTES));
                    begins.accept(record);
                    return calls.replace(record, GroupStore.ABSENT, 1, body).retry(RETRIES);
                })
                .then();
    }

    private Mono<Void> removeAbandoned() {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(abandoned)))
                .concatMap(record -> calls.remove(record).doOnSuccess(done -> abandoned.remove(record)))
                .then();
    }

    /**
     * Reads a whole blob. The result is empty if all pieces are missing, and fails with an {@link UnreadableException}
     * if only some pieces are missing or a piece is damaged.
     */
    Mono<ByteString> read(String kind, BlobName name) {
        return Flux.range(0, name.getPieces())
                .map(piece -> recordOf(kind, name, piece))
                .concatMap(record ->
                        calls.read(record).retry(RETRIES).map(row -> RecordEnvelope.open(record, row.value())))
                .reduce(ByteString::concat)
                .doOnNext(bytes -> {
                    if (bytes.size() != name.getBytes()) {
                        throw UnreadableException.damaged(
                                recordOf(kind, name, 0),
                                "with its further pieces it has " + bytes.size() + " of " + name.getBytes() + " bytes");
                    }
                });
    }

    /** Emits whether the store has any piece of this kind for the group. */
    Mono<Boolean> hasAny(String kind) {
        return calls.names().map(names -> names.stream().anyMatch(name -> name.startsWith(kind)));
    }

    /**
     * Removes the blobs that this record has superseded. A blob that is newer than the named blob is kept, because a
     * later record may still name the newer blob. Errors are ignored, since the next sweep finds the remaining pieces.
     */
    Mono<Void> sweep(GroupRecord record) {
        StatePosition own = record.getClaims().getPosition();
        // Without a base, all claims are in the record. They may still move to a blob at their present position, so
        // only blobs before that position may be removed.
        BlobName claims = record.hasClaimsBase()
                ? record.getClaimsBase()
                : BlobName.newBuilder()
                        .setPosition(StatePositions.of(own.getFirstTerm(), own.getIndex() - 1))
                        .build();
        return calls.names()
                .flatMapIterable(names -> names)
                .filter(each -> isSuperseded(each, each.startsWith(STATE) ? record.getState() : claims))
                .concatMap(each -> calls.remove(each).retry(RETRIES))
                .onErrorComplete()
                .then();
    }

    private static boolean isSuperseded(String record, BlobName named) {
        Matcher name = NAME.matcher(record);
        return name.matches()
                && !name.group(4).equals(named.getWriter())
                && !StatePositions.isNewer(
                        StatePositions.of(Long.parseLong(name.group(2)), Long.parseLong(name.group(3))),
                        named.getPosition());
    }
}
