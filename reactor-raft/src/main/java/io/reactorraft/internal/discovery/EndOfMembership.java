package io.reactorraft.internal.discovery;

import io.reactorraft.proto.GroupOrigin;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a member gives its group up while the process goes on. {@link GroupSource#watch} emits this record,
 * and {@code MembershipRun} then logs the reason and ends the membership.
 *
 * @param reason the rest of a sentence that begins with the member's name, such as "was removed from its group"
 * @param yieldsTo the younger group that the member has met, or null if it leaves for another reason. The instance
 *     saves its state to a file if that group lacks a part of the state.
 * @param hasOtherHistory whether the member's own group continues without some of the member's state. The instance
 *     saves that state to a file, and forgets it.
 */
public record EndOfMembership(String reason, @Nullable GroupOrigin yieldsTo, boolean hasOtherHistory) {

    public EndOfMembership(String reason, @Nullable GroupOrigin yieldsTo) {
        this(reason, yieldsTo, false);
    }
}
