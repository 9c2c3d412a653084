package io.reactorraft.internal.groupstore;

import io.reactorraft.Claimant;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StatePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the state machines have promised, at one index.
 *
 * @param parts the claims of each {@link Claimant}, by the name of its part
 * @param changes differs from that of an earlier inventory of this member if the state is worth saving again
 */
record Inventory(StatePosition position, SortedMap<String, Claimant.Claims> parts, List<Object> changes) {

    /** More tokens than a group gives out under one renewal, and fewer than the clock's microseconds make up for before a takeover. */
    static final long TOKENS_AHEAD = 20_000_000;

    /** Apply thread. */
    static Inventory of(Machines<?, ?> machines, AppliedView view) {
        SortedMap<String, Claimant.Claims> parts = new TreeMap<>();
        List<Object> changes =
                new ArrayList<>(List.of(view.parts(), view.rulesVersion(), view.settings(), view.skippedIndex()));
        machines.all().forEach(part -> {
            if (part.machine().state() instanceof Claimant claimant) {
                Claimant.Claims claims = claimant.claims();
                parts.put(part.name(), claims);
                changes.add(claims.changes());
            } else {
                changes.add(part.commands());
            }
        });
        return new Inventory(Positions.of(view), parts, changes);
    }

    boolean isHeld() {
        return parts.values().stream().anyMatch(Claimant.Claims::isHeld);
    }

    /** Sets how long holders may go on, and raises the ceiling of the tokens. */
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
