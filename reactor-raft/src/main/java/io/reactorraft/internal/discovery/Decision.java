package io.reactorraft.internal.discovery;

import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import java.util.List;

/**
 * The result of a search for the group: the instance either joins a running group or begins a new group.
 *
 * <p>{@link GroupSource#search} emits the decision, and {@code MembershipRun} carries it out. So the search by a list
 * and the search by a record share the code that starts a member.
 */
public sealed interface Decision {

    /**
     * Join a running group as a learner. Both searches can decide this.
     *
     * @param seeds the addresses of members that know the group's leader
     */
    record Join(GroupOrigin group, List<String> seeds) implements Decision {}

    /**
     * Bootstrap a new group, because the listed instances have agreed or because the node is standalone.
     *
     * @param others the notes with which the other instances answered in the deciding round
     */
    record Bootstrap(List<SearchNote> others) implements Decision {}

    /**
     * Begin a new group after a takeover in the store. The record already names the group of this snapshot, but the
     * snapshot has yet to be written.
     */
    record TakenOver(FirstSnapshot first) implements Decision {}
}
