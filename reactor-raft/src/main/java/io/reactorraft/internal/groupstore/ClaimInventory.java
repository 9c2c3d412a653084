package io.reactorraft.internal.groupstore;

import io.reactorraft.Claimant;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StatePosition;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The claims of all state machines, taken at one applied index. The leader takes an inventory on the apply thread for
 * each renewal and for its last write. The control queue can then build the record from consistent values while the
 * state machines go on.
 *
 * @param position the position of the state at which the inventory was taken
 * @param parts the claims of each {@link Claimant}, by the name of its part
 */
record ClaimInventory(StatePosition position, SortedMap<String, Claimant.Claims> parts) {

    /**
     * How far the record's ceiling lies above the highest fencing token. A group gives out fewer tokens under one
     * renewal, so the next group can safely begin at the ceiling. A takeover also raises the ceiling to the clock's
     * microseconds. On that scale the margin is 20 s, which is less than the default wait for a dead group.
     */
    static final long TOKENS_AHEAD = 20_000_000;

    /** Takes an inventory. Must be called on the apply thread. */
    static ClaimInventory of(Machines<?, ?> machines, AppliedView view) {
        SortedMap<String, Claimant.Claims> parts = new TreeMap<>();
        machines.all().forEach(part -> {
            if (part.machine().state() instanceof Claimant claimant) {
                parts.put(part.name(), claimant.claims());
            }
        });
        return new ClaimInventory(StatePositions.of(view), parts);
    }

    /** Returns whether any process holds a grant, such as a lock. */
    boolean isHeld() {
        return parts.values().stream().anyMatch(Claimant.Claims::isHeld);
    }

    /**
     * Writes the two bounds that the next group must respect: how long a holder may rely on its grant after the lease,
     * and the ceiling of the fencing tokens.
     */
    GroupRecord.Builder boundsInto(GroupRecord.Builder record) {
        long hold = parts.values().stream()
                .mapToLong(each -> each.longestHold().toMillis())
                .max()
                .orElse(0);
        long token = parts.values().stream()
                .mapToLong(Claimant.Claims::highestToken)
                .max()
                .orElse(0);
        return record.setHoldMillis(Math.toIntExact(hold))
                .setTokenCeiling(Math.max(record.getTokenCeiling(), token + TOKENS_AHEAD));
    }
}
