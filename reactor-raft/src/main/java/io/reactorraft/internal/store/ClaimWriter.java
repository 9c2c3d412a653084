package io.reactorraft.internal.store;

import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.Claimant;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.PartClaims;
import io.reactorraft.proto.StoredClaims;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Puts the claims into the group's record, so that each is stored only if the group is still the recorded one. Many claims go into a blob,
 * and the record has what differs from that blob.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class ClaimWriter {

    /** Bytes of claims that each renewal may write again. */
    static final int RESTING_BYTES = 8 << 10;

    /** Bytes of claims that the record may have until the next blob is due. */
    static final int MAX_BYTES = 128 << 10;

    private static final Duration BLOB_PAUSE = Duration.ofSeconds(30);

    private final StoreContext context;
    private final Blobs blobs;
    private final String memberId;
    private @Nullable Spill base;

    private record Spill(BlobName name, Inventory inventory, long nanos) {}

    ClaimWriter(StoreContext context, Blobs blobs, String memberId) {
        this.context = context;
        this.blobs = blobs;
        this.memberId = memberId;
    }

    /** The blob may be gone: another leader has written the record, or the store was turned back. */
    void forgetBase() {
        base = null;
    }

    Mono<GroupRecord.Builder> into(GroupRecord.Builder record, Inventory now) {
        Spill known = base;
        StoredClaims changed =
                difference(now, known == null ? Map.of() : known.inventory().parts());
        boolean isBlobDue = known == null || context.since(known.nanos()).compareTo(BLOB_PAUSE) >= 0;
        if (changed.getSerializedSize() <= (isBlobDue ? RESTING_BYTES : MAX_BYTES)) {
            return Mono.just(
                    (known == null ? record.clearClaimsBase() : record.setClaimsBase(known.name())).setClaims(changed));
        }
        return blobs.write(
                        Blobs.CLAIMS,
                        now.position(),
                        memberId,
                        difference(now, Map.of()).toByteString())
                .map(name -> {
                    base = new Spill(name, now, context.nanoTime());
                    return record.setClaimsBase(name).setClaims(difference(now, now.parts()));
                });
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

    /** All claims that this record stands for, by the name of each part. */
    static Mono<Map<String, Map<String, byte[]>>> read(GroupRecord record, Blobs blobs) {
        String name = Blobs.recordOf(Blobs.CLAIMS, record.getClaimsBase(), 0);
        Mono<StoredClaims> base = record.hasClaimsBase()
                ? blobs.read(Blobs.CLAIMS, record.getClaimsBase())
                        .map(bytes -> Envelope.parse(name, StoredClaims.parser(), bytes))
                        .switchIfEmpty(Mono.error(() -> UnreadableException.damaged(name, "it is missing")))
                : Mono.empty();
        return base.concatWith(Mono.just(record.getClaims()))
                .flatMapIterable(StoredClaims::getPartsList)
                .collect(TreeMap::new, (all, part) -> {
                    Map<String, byte[]> claims = all.computeIfAbsent(part.getPart(), absent -> new TreeMap<>());
                    part.getValuesMap().forEach((key, value) -> claims.put(key, value.toByteArray()));
                    part.getRemovedList().forEach(claims::remove);
                });
    }
}
