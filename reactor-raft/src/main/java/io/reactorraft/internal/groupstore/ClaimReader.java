package io.reactorraft.internal.groupstore;

import io.reactorraft.Claimant;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.PartClaims;
import io.reactorraft.proto.StoredClaims;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Reads the claims for the next group, and finds out whether the state machines can use them. No member may run meanwhile.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class ClaimReader {

    private final StoreContext context;
    private final Blobs blobs;
    private @Nullable StoredBlob latest; // it may have many pieces, and is read ahead of the takeover

    private record StoredBlob(BlobName name, StoredClaims claims) {}

    ClaimReader(StoreContext context, Blobs blobs) {
        this.context = context;
        this.blobs = blobs;
    }

    /** All claims that this record stands for, by the name of each part. */
    public Mono<Map<String, Map<String, byte[]>>> read(GroupRecord record) {
        Mono<StoredClaims> base = record.hasClaimsBase()
                ? Mono.defer(() -> readBase(record.getClaimsBase()))
                : Mono.just(StoredClaims.getDefaultInstance());
        return base.publishOn(context.threads().apply())
                .map(older -> checked(merged(List.of(older, record.getClaims()))))
                .publishOn(context.control())
                .doOnError(error -> forget()); // an operator may mend the pieces
    }

    /** Frees the memory. */
    public void forget() {
        latest = null;
    }

    private Mono<StoredClaims> readBase(BlobName name) {
        StoredBlob known = latest;
        if (known != null && known.name().equals(name)) {
            return Mono.just(known.claims());
        }
        String firstPiece = Blobs.recordOf(Blobs.CLAIMS, name, 0);
        return blobs.read(Blobs.CLAIMS, name)
                .map(bytes -> Envelope.parse(firstPiece, StoredClaims.parser(), bytes))
                .switchIfEmpty(Mono.error(() -> UnreadableException.damaged(firstPiece, "it is missing")))
                .doOnNext(claims -> latest = new StoredBlob(name, claims));
    }

    private static Map<String, Map<String, byte[]>> merged(List<StoredClaims> oldestFirst) {
        Map<String, Map<String, byte[]>> all = new TreeMap<>();
        for (StoredClaims stored : oldestFirst) {
            for (PartClaims part : stored.getPartsList()) {
                Map<String, byte[]> claims = all.computeIfAbsent(part.getPart(), absent -> new TreeMap<>());
                part.getValuesMap().forEach((key, value) -> claims.put(key, value.toByteArray()));
                part.getRemovedList().forEach(claims::remove);
            }
        }
        return all;
    }

    /** Apply thread. */
    private Map<String, Map<String, byte[]>> checked(Map<String, Map<String, byte[]>> all) {
        context.machines().all().forEach(part -> {
            Map<String, byte[]> stored = all.get(part.name());
            if (stored != null && part.machine().state() instanceof Claimant claimant) {
                check(claimant, stored);
            }
        });
        return all;
    }

    private static void check(Claimant claimant, Map<String, byte[]> stored) {
        try {
            claimant.checkClaims(stored);
        } catch (RuntimeException refusal) {
            throw new UnreadableException(
                    "this program cannot use the claims of the record '" + SharedRecord.NAME + "' ("
                            + StoreContext.reason(refusal) + "). Run the program that stored them, or "
                            + UnreadableException.reset(SharedRecord.NAME),
                    refusal);
        }
    }
}
