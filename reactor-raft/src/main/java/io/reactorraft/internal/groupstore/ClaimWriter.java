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
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds the state machines' claims to the next version of the group's record, for {@link LeaseRenewals} and
 * {@link ShutdownSave}. Claims are the facts that must survive a crash of all instances, such as the firings that jobs
 * have taken. They are part of the record's compare-and-set, so a group that was replaced cannot store a claim.
 *
 * <p>The record is written at least once a second, so it must stay small even with thousands of jobs. It therefore
 * holds only the latest changes, and names a blob, the <i>base</i>. A base begins with a copy of all claims. Older
 * changes are appended to the base as further pieces, and a full base is replaced by a new copy. So the average number
 * of bytes written for a change does not grow with the number of claims.
 *
 * <p><b>Threads.</b> Runs on the control queue. Only one call may be under way at a time.
 */
final class ClaimWriter {

    /**
     * A record up to this size is cheap enough to be written every second, so its changes need not move to the base.
     */
    static final int IDLE_RECORD_BYTES = 768;

    /** The changes move from the record to the base once {@link #carriedBytes} reaches this limit. */
    static final int MAX_CARRIED_BYTES = 4 << 10;

    /**
     * A base may get one further piece for each this many bytes of its initial size. A large base is therefore
     * rewritten less often, and each piece bears the same share of the cost of a rewrite.
     */
    static final int BYTES_PER_PIECE = 2 << 10;

    /** Even a small base may get this many further pieces, because a new base costs extra calls to the store. */
    static final int MIN_ADDED_PIECES = 16;

    /** Limits the further pieces of a large base, because the next group must read every piece before it begins. */
    static final int MAX_ADDED_PIECES = 2_048;

    private final Blobs blobs;
    private final String memberId;

    /** The base that this writer has written, or null while all claims go into the record itself. */
    private @Nullable StoredBlob base;

    /** The latest append to the base, until a stored record is seen to name the extended base. */
    private @Nullable Addition pendingAddition;

    /**
     * The bytes of changes that records have carried beyond {@link #IDLE_RECORD_BYTES}, summed over all writes since
     * changes last moved to the base.
     */
    private long carriedBytes;

    /**
     * A base in the store.
     *
     * @param name the present name, which includes all appended pieces
     * @param inventory the claims that result from reading all pieces
     * @param first the name before any piece was appended
     */
    private record StoredBlob(BlobName name, ClaimInventory inventory, BlobName first) {

        boolean isFull() {
            long pieces = Math.max(MIN_ADDED_PIECES, first.getBytes() / BYTES_PER_PIECE);
            return name.getPieces() - first.getPieces() >= Math.min(pieces, MAX_ADDED_PIECES)
                    || name.getBytes() - first.getBytes() >= pieces * BYTES_PER_PIECE;
        }
    }

    /** Bytes to append to the base, and the base that results from the append. */
    private record Addition(StoredBlob result, ByteString bytes) {}

    ClaimWriter(Blobs blobs, String memberId) {
        this.blobs = blobs;
        this.memberId = memberId;
    }

    /** Stops building on the present base. Called when the store was turned back, and so may have lost the base. */
    void forgetBase() {
        base = null;
        pendingAddition = null;
    }

    /**
     * Puts the inventory's claims into the record, and first writes to the base if that is due. The builder must be
     * derived from the record that is in the store. The caller then replaces the stored record.
     */
    Mono<GroupRecord.Builder> into(GroupRecord.Builder record, ClaimInventory now) {
        Addition open = pendingAddition;
        if (open != null && !record.getClaimsBase().equals(open.result().name())) {
            // The last append, or the write of the record after it, has failed. The piece may exist or may still land,
            // so it must never get other bytes. Repeat the same append before adding anything.
            return append(open).then(Mono.defer(() -> place(record, now)));
        }
        pendingAddition = null;
        return place(record, now);
    }

    /**
     * Works like {@link #into} for the last write of a stop, but leaves all changes in the record if they fit. A stop
     * has little time for extra calls, and its record is not rewritten every second.
     */
    Mono<GroupRecord.Builder> intoLast(GroupRecord.Builder record, ClaimInventory now) {
        GroupRecord.Builder whole = withChanges(record.clone(), now);
        return whole.getClaims().getSerializedSize() <= Blobs.PIECE_BYTES ? Mono.just(whole) : into(record, now);
    }

    /**
     * Decides where the changes go: they stay in the record, are appended to the base, or become part of a new base.
     */
    private Mono<GroupRecord.Builder> place(GroupRecord.Builder record, ClaimInventory now) {
        StoredClaims changes = withChanges(record, now).getClaims();
        if (changes.getPartsList().stream().allMatch(part -> part.getValuesCount() + part.getRemovedCount() == 0)) {
            return Mono.just(record);
        }
        int excess = Math.max(0, record.build().getSerializedSize() - IDLE_RECORD_BYTES);
        carriedBytes += Math.min(excess, changes.getSerializedSize());
        StoredBlob known = base;
        boolean isFull = known != null && known.isFull();
        if (carriedBytes < MAX_CARRIED_BYTES && !isFull) {
            return Mono.just(record);
        }
        Mono<Void> moved = known == null || isFull ? writeBase(now) : append(additionTo(known, changes, now));
        return moved.then(Mono.fromSupplier(() -> withChanges(record, now)));
    }

    private static Addition additionTo(StoredBlob known, StoredClaims changes, ClaimInventory now) {
        ByteString bytes = changes.toByteString();
        return new Addition(new StoredBlob(Blobs.extended(known.name(), bytes.size()), now, known.first()), bytes);
    }

    private Mono<Void> append(Addition next) {
        pendingAddition = next;
        return blobs.append(Blobs.CLAIMS, next.result().name(), next.bytes())
                .doOnSuccess(done -> written(next.result()));
    }

    private Mono<Void> writeBase(ClaimInventory now) {
        pendingAddition = null;
        ByteString all = difference(now, Map.of()).toByteString();
        return blobs.removeAbandoned()
                .then(blobs.write(Blobs.CLAIMS, now.position(), memberId, Flux.fromIterable(Blobs.cut(all))))
                .doOnNext(name -> written(new StoredBlob(name, now, name)))
                .then();
    }

    private void written(StoredBlob next) {
        base = next;
        carriedBytes = 0;
    }

    private GroupRecord.Builder withChanges(GroupRecord.Builder record, ClaimInventory now) {
        StoredBlob known = base;
        return known == null
                ? record.clearClaimsBase().setClaims(difference(now, Map.of()))
                : record.setClaimsBase(known.name())
                        .setClaims(difference(now, known.inventory().parts()));
    }

    /** Returns the claims that were added, changed or removed since the earlier claims. */
    private static StoredClaims difference(ClaimInventory now, Map<String, Claimant.Claims> before) {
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
