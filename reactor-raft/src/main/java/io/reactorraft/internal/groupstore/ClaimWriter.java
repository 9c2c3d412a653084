package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.Claimant;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.PartClaims;
import io.reactorraft.proto.StoredClaims;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Puts the claims into the group's record, so that each is stored only if the group is still the recorded one. The record has only the
 * latest changes. It names a blob, the base, which begins with all claims and gets the older changes as further pieces. So a change costs
 * the same however many claims there are.
 *
 * <p><b>Threads.</b> The control queue, and one call at a time.
 */
final class ClaimWriter {

    /** A record of this size may be written each second for ever. */
    static final int RESTING_BYTES = 768;

    /** The changes move to the base once the writes have carried so many bytes of them beyond that size. */
    static final int MAX_CARRIED_BYTES = 4 << 10;

    /** A base gets one piece for so many of its first bytes, and is then written anew. That is a piece's share of the cost. */
    static final int BYTES_PER_PIECE = 2 << 10;

    /** A small base gets so many pieces all the same, since a new one costs further calls. */
    static final int MIN_ADDED_PIECES = 16;

    /** The next group reads each piece before it begins. */
    static final int MAX_ADDED_PIECES = 2_048;

    private final Blobs blobs;
    private final String memberId;
    private @Nullable StoredBlob base;
    private @Nullable Addition addition;
    private long carriedBytes;

    /** A blob that has the claims of this inventory, and the name with which the blob began. */
    private record StoredBlob(BlobName name, Inventory inventory, BlobName first) {

        boolean isFull() {
            long pieces = Math.max(MIN_ADDED_PIECES, first.getBytes() / BYTES_PER_PIECE);
            return name.getPieces() - first.getPieces() >= Math.min(pieces, MAX_ADDED_PIECES)
                    || name.getBytes() - first.getBytes() >= pieces * BYTES_PER_PIECE;
        }
    }

    /** The latest bytes of a base, until a stored record names them. */
    private record Addition(StoredBlob result, ByteString bytes) {}

    ClaimWriter(Blobs blobs, String memberId) {
        this.blobs = blobs;
        this.memberId = memberId;
    }

    /** The blob may be gone: another leader has written the record, or the store was turned back. */
    void forgetBase() {
        base = null;
        addition = null;
    }

    /** {@code record} continues the one that the store has. */
    Mono<GroupRecord.Builder> into(GroupRecord.Builder record, Inventory now) {
        Addition open = addition;
        if (open != null && !record.getClaimsBase().equals(open.result().name())) {
            // The failed write may still land, so its piece can never get other bytes.
            return append(open).then(Mono.defer(() -> place(record, now)));
        }
        addition = null;
        return place(record, now);
    }

    /** For the last write of a stop, which has little time and is not repeated each second. */
    Mono<GroupRecord.Builder> intoLast(GroupRecord.Builder record, Inventory now) {
        GroupRecord.Builder whole = withChanges(record.clone(), now);
        return whole.getClaims().getSerializedSize() <= Blobs.PIECE_BYTES ? Mono.just(whole) : into(record, now);
    }

    private Mono<GroupRecord.Builder> place(GroupRecord.Builder record, Inventory now) {
        StoredClaims changes = withChanges(record, now).getClaims();
        if (changes.getPartsList().stream().allMatch(part -> part.getValuesCount() + part.getRemovedCount() == 0)) {
            return Mono.just(record);
        }
        int excess = Math.max(0, record.build().getSerializedSize() - RESTING_BYTES);
        carriedBytes += Math.min(excess, changes.getSerializedSize());
        StoredBlob known = base;
        boolean isFull = known != null && known.isFull();
        if (carriedBytes < MAX_CARRIED_BYTES && !isFull) {
            return Mono.just(record);
        }
        Mono<Void> moved = known == null || isFull ? writeBase(now) : append(additionTo(known, changes, now));
        return moved.then(Mono.fromSupplier(() -> withChanges(record, now)));
    }

    private static Addition additionTo(StoredBlob known, StoredClaims changes, Inventory now) {
        ByteString bytes = changes.toByteString();
        return new Addition(new StoredBlob(Blobs.extended(known.name(), bytes.size()), now, known.first()), bytes);
    }

    private Mono<Void> append(Addition next) {
        addition = next;
        return blobs.append(Blobs.CLAIMS, next.result().name(), next.bytes())
                .doOnSuccess(done -> written(next.result()));
    }

    private Mono<Void> writeBase(Inventory now) {
        addition = null;
        ByteString all = difference(now, Map.of()).toByteString();
        return blobs.write(Blobs.CLAIMS, now.position(), memberId, all)
                .doOnNext(name -> written(new StoredBlob(name, now, name)))
                .then();
    }

    private void written(StoredBlob next) {
        base = next;
        carriedBytes = 0;
    }

    private GroupRecord.Builder withChanges(GroupRecord.Builder record, Inventory now) {
        StoredBlob known = base;
        return known == null
                ? record.clearClaimsBase().setClaims(difference(now, Map.of()))
                : record.setClaimsBase(known.name())
                        .setClaims(difference(now, known.inventory().parts()));
    }

    private static StoredClaims difference(Inventory now, Map<String, Claimant.Claims> before) {
        StoredClaims.Builder all = StoredClaims.newBuilder().setPosition(now.position());
        now.parts().forEach((name, claims) -> {
            Claimant.Claims earlier = before.get(name);
            Map<String, byte[]> old = earlier == null ? Map.of() : earlier.byName();
            PartClaims.Builder part = all.addPartsBuilder().setPart(name);
            claims.byName().forEach((key, value) -> {
                if (!Arrays.equals(value, old.get(key))) {
                    part.putValues(key, UnsafeByteOperations.unsafeWrap(value));
                }
            });
            old.keySet().stream()
                    .filter(key -> !claims.byName().containsKey(key))
                    .forEach(part::addRemoved);
        });
        return all.build();
    }
}
