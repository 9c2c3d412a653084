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
 * Bytes that are too many for the group's record. They get records of their own, which never change, and count only once the group's
 * record names them. So a write that lands late harms nothing.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class Blobs {

    static final String STATE = "state-";
    static final String CLAIMS = "claims-";

    /** A driver may send bytes as text of twice their size, and MySQL may take no more than 1 MiB in a packet. */
    static final int PIECE_BYTES = GroupStore.MAX_VALUE_BYTES / 2;

    /** For each piece. Otherwise rare errors would fail nearly every blob that has many pieces. */
    static final int RETRIES = 2;

    private static final Pattern NAME = Pattern.compile("(state-|claims-)([0-9]{1,18})-([0-9]{1,18})-(.+)-[0-9]+");

    private final StoreCalls calls;
    private final ArrayDeque<String> abandoned = new ArrayDeque<>();
    private long written;

    Blobs(StoreCalls calls) {
        this.calls = calls;
    }

    static String recordOf(String kind, BlobName name, int piece) {
        return kind + name.getPosition().getFirstTerm() + "-"
                + name.getPosition().getIndex() + "-" + name.getWriter() + "-" + piece;
    }

    /** First removes what a failed write has left, so that a store in trouble does not fill up. */
    Mono<BlobName> write(String kind, StatePosition position, String memberId, ByteString bytes) {
        return removeAbandoned().then(Mono.defer(() -> {
            BlobName name = BlobName.newBuilder()
                    .setPosition(position)
                    .setWriter(memberId + "." + ++written)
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

    /** The name of this blob with so many more bytes. The shorter name stays valid. */
    static BlobName extended(BlobName name, int bytes) {
        return name.toBuilder()
                .setPieces(name.getPieces() + piecesOf(bytes))
                .setBytes(name.getBytes() + bytes)
                .build();
    }

    /** Writes the last bytes of an {@link #extended} blob. A failed write may land late, so only the same bytes may be tried again. */
    Mono<Void> append(String kind, BlobName extended, ByteString bytes) {
        return put(kind, extended, bytes, record -> {});
    }

    private static int piecesOf(int bytes) {
        return (bytes + PIECE_BYTES - 1) / PIECE_BYTES;
    }

    /** Nobody else uses the name. So a record exists already only if it has these very bytes. */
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

    /** Empty if all pieces are gone. */
    Mono<ByteString> read(String kind, BlobName name) {
        return Flux.range(0, name.getPieces())
                .map(piece -> recordOf(kind, name, piece))
                .concatMap(record -> calls.read(record).retry(RETRIES).map(row -> Envelope.open(record, row.value())))
                .reduce(ByteString::concat)
                .doOnNext(bytes -> {
                    if (bytes.size() != name.getBytes()) {
                        throw UnreadableException.damaged(
                                recordOf(kind, name, 0),
                                "with its further pieces it has " + bytes.size() + " of " + name.getBytes() + " bytes");
                    }
                });
    }

    /** Whether there is a record of this kind. */
    Mono<Boolean> hasAny(String kind) {
        return calls.names().map(names -> names.stream().anyMatch(name -> name.startsWith(kind)));
    }

    /** Removes what this record does not name, unless it is newer: only then may a later record name it. Never fails. */
    Mono<Void> sweep(GroupRecord record) {
        StatePosition own = record.getClaims().getPosition();
        // Claims that are in the record may yet move to a blob of the same position.
        BlobName claims = record.hasClaimsBase()
                ? record.getClaimsBase()
                : BlobName.newBuilder()
                        .setPosition(Positions.of(own.getFirstTerm(), own.getIndex() - 1))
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
                && !Positions.isNewer(
                        Positions.of(Long.parseLong(name.group(2)), Long.parseLong(name.group(3))),
                        named.getPosition());
    }
}
