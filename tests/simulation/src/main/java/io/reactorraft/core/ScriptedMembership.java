package io.reactorraft.core;

import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfState;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A membership without a node, changed as scripts say, and what a leader would know of its members. Not for several threads.
 *
 * <p>A change returns why it was refused, or nothing if it was made.
 */
public final class ScriptedMembership {
    private Configuration membership = Configuration.EMPTY;
    private final Followers followers =
            new Followers(CoreConfig.builder("leader").build(), membership, 0);

    /** {@code way} is the name of a {@code SeatChange.Way}, which is not public. */
    public Optional<ChangeObjection> change(String way, List<ConfChangeSingle> steps, long lastIndex) {
        SeatChange change = new SeatChange(SeatChange.Way.valueOf(way), steps);
        Configuration before = membership;
        ChangeObjection objection = before.objectionTo(change);
        if (objection == null) {
            membership = before.after(change);
            followers.reseat(membership, id -> before.keepsThroughout(change, id), lastIndex);
        }
        return Optional.ofNullable(objection);
    }

    public ConfState members() {
        return membership.toConfState();
    }

    /** By id, in id order. */
    public Map<String, PeerProgress> progress() {
        return followers.view(membership);
    }
}
