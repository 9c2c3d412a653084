package io.reactorraft.internal.discovery;

import io.reactorraft.Claimant;
import io.reactorraft.internal.groupstore.Positions;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a new group takes from the record of the group before it.
 *
 * @param claims by the name of each part that has stored some
 */
public record Inheritance(GroupRecord record, Map<String, Map<String, byte[]>> claims) {

    /** {@code state} is what the group begins with; null: nothing. */
    void describe(GroupOrigin.Builder origin, @Nullable AppliedView state) {
        boolean isSaved =
                state != null && Positions.of(state).equals(record.getState().getPosition());
        origin.setFirstTerm(Math.max(origin.getFirstTerm(), record.getTermCeiling() + 1))
                .setFromStore(isSaved)
                .setIsWhole(isSaved && record.getStateIsFinal())
                .setHasAllClaims(record.hasClaims() || state == null);
    }

    /** The state may be from before a part began that has claims. */
    void addPartsWithClaims(GroupState.Builder group, Program program) {
        SortedMap<String, Part> parts = new TreeMap<>();
        program.wantedParts().stream()
                .filter(part -> claims.containsKey(part.getName()))
                .forEach(part -> parts.put(part.getName(), part));
        group.getPartsList().forEach(part -> parts.put(part.getName(), part));
        group.clearParts().addAllParts(parts.values());
    }

    /** Apply thread. */
    void handTo(PartState part, Instant now) {
        if (part.machine().state() instanceof Claimant claimant) {
            claimant.resume(claims.get(part.name()), record.getTokenCeiling(), now);
        }
    }
}
