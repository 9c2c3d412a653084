package io.reactorraft.internal.discovery;

import io.reactorraft.Claimant;
import io.reactorraft.internal.groupstore.StatePositions;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.StatePosition;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The values that a new group takes over from the store's record of the previous group: the ceilings of terms and
 * fencing tokens, and the claims.
 *
 * <p>The ceilings keep terms and tokens rising even if the new founder's clock is behind. The claims, such as the
 * firings that jobs have taken, are stored before the log has them, so the new group would forget some of them
 * if it relied on the state alone. {@code Takeover} reads these values, and {@link FirstSnapshot} applies them.
 *
 * @param claims the stored claims of each part that has any, by the name of the part
 */
public record TakeoverValues(GroupRecord record, Map<String, Map<String, byte[]>> claims) {

    /**
     * Completes the new group's origin. Raises the first term above the record's ceiling, and notes where the state
     * comes from and whether the state and the claims are complete.
     *
     * @param state the state with which the group begins, or null if it begins empty
     */
    void describe(GroupOrigin.Builder origin, @Nullable AppliedView state) {
        StatePosition saved = record.getState().getPosition();
        StatePosition position = StatePositions.of(state);
        boolean isSaved = state != null
                && ((record.hasLog() && record.getStateIsFinal())
                        ? position.getFirstTerm() == saved.getFirstTerm()
                        : position.equals(saved));
        origin.setFirstTerm(Math.max(origin.getFirstTerm(), record.getTermCeiling() + 1))
                .setFromStore(isSaved)
                .setIsWhole(isSaved && record.getStateIsFinal())
                .setHasAllClaims(record.hasClaims() || state == null);
    }

    /**
     * Adds each part of this program that has stored claims but is missing from the state. The state may have been
     * saved before that part began, and only the parts of the group receive their claims.
     */
    void addPartsWithClaims(GroupState.Builder group, Program program) {
        SortedMap<String, Part> parts = new TreeMap<>();
        program.wantedParts().stream()
                .filter(part -> claims.containsKey(part.getName()))
                .forEach(part -> parts.put(part.getName(), part));
        group.getPartsList().forEach(part -> parts.put(part.getName(), part));
        group.clearParts().addAllParts(parts.values());
    }

    /** Gives a state machine its stored claims and the floor for its fencing tokens. Runs on the apply thread. */
    void handTo(PartState part, Instant now) {
        if (part.machine().state() instanceof Claimant claimant) {
            claimant.resume(claims.get(part.name()), record.getTokenCeiling(), now);
        }
    }
}
