package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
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
 * Reads the claims that {@link ClaimWriter} has stored, for an instance that is about to begin the next group. The
 * commands of jobs do not wait for the log, so without the claims the next group could repeat a firing of a job.
 *
 * <p>The reader applies the changes in the group's record to the base, which is the blob with the older claims. It then
 * lets each {@link Claimant} check the result. So a program that cannot use the claims fails before its takeover has
 * changed the store.
 *
 * <p><b>Threads.</b> Runs on the control queue, and calls the state machines on the apply thread. No member may run on
 * this instance meanwhile.
 */
public final class ClaimReader {

    private final StoreContext context;
    private final Blobs blobs;

    /** The base that was read last. A base may have many pieces, so it is read ahead of the takeover and cached. */
    private @Nullable StoredBlob cachedBase;

    private record StoredBlob(BlobName name, StoredClaims claims) {}

    ClaimReader(StoreContext context, Blobs blobs) {
        this.context = context;
        this.blobs = blobs;
    }

    /**
     * Emits all claims of this record, by the name of the part and then by the name of the claim. An error clears the
     * cache, because an operator may repair the pieces before the next attempt.
     */
    public Mono<Map<String, Map<String, byte[]>>> read(GroupRecord record) {
        Mono<StoredClaims> base = record.hasClaimsBase()
                ? Mono.defer(() -> readBase(record.getClaimsBase()))
                : Mono.just(StoredClaims.getDefaultInstance());
        return base.publishOn(context.threads().apply())
                .map(older -> checked(merged(List.of(older, record.getClaims()))))
                .publishOn(context.control())
                .doOnError(error -> forget());
    }

    /** Frees the memory of the cached base. */
    public void forget() {
        cachedBase = null;
    }

    private Mono<StoredClaims> readBase(BlobName name) {
        StoredBlob known = cachedBase;
        if (known != null && known.name().equals(name)) {
            return Mono.just(known.claims());
        }
        String firstPiece = Blobs.recordOf(Blobs.CLAIMS, name, 0);
        return Blobs.readAll(Blobs.CLAIMS, name, piece -> blobs.read(Blobs.CLAIMS, name, piece))
                .reduce(ByteString.EMPTY, ByteString::concat)
                .map(bytes -> RecordEnvelope.parse(firstPiece, StoredClaims.parser(), bytes))
                .doOnNext(claims -> cachedBase = new StoredBlob(name, claims));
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

    /** Returns the claims, or throws if a state machine refuses them. Runs on the apply thread. */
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
