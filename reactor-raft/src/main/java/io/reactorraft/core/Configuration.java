package io.reactorraft.core;

import io.reactorraft.proto.ConfState;
import io.reactorraft.quorum.IdOrder;
import io.reactorraft.quorum.Quorum;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of the group, each with its {@link Seat} (§6, thesis chapter 4). Immutable.
 *
 * <p>Members of every release must derive the same configuration from a committed change, or all ignore the change.
 *
 * <p>Invariants: outside a joint phase there are only voters and learners. If there is any member, the new side has a voter.
 */
final class Configuration {

    static final Configuration EMPTY = new Configuration(Map.of(), Phase.SETTLED);

    private enum Phase {
        SETTLED,
        JOINT,
        JOINT_UNTIL_TOLD
    }

    private final SortedMap<String, Seat> seats = new TreeMap<>(IdOrder.SHORTER_FIRST);
    private final Phase phase;
    private final Quorum quorum;
    private final List<String> voters;

    private Configuration(Map<String, Seat> seats, Phase phase) {
        this.seats.putAll(seats);
        this.phase = phase;
        this.quorum = new Quorum(List.of(newSide(), oldSide()));
        this.voters = seated(seat -> seat != Seat.LEARNER);
    }

    /** The configuration that a disk or a snapshot has stored, or null if the stored lists contradict one another. */
    static @Nullable Configuration of(ConfState stored) {
        List<String> oldSide = stored.getVotersOutgoingList();
        Map<String, Seat> seats = new HashMap<>();
        stored.getLearnersList().forEach(id -> seats.put(id, Seat.LEARNER));
        oldSide.forEach(id -> seats.put(id, stored.getLearnersNextList().contains(id) ? Seat.DEMOTED : Seat.DEPARTING));
        stored.getVotersList()
                .forEach(id -> seats.put(id, oldSide.isEmpty() || oldSide.contains(id) ? Seat.VOTER : Seat.ARRIVING));
        Phase joint = stored.getAutoLeave() ? Phase.JOINT : Phase.JOINT_UNTIL_TOLD;
        Configuration read = new Configuration(seats, oldSide.isEmpty() ? Phase.SETTLED : joint);
        // An id that stands in lists which exclude one another has lost one of its places on the way.
        boolean isWhole = contentOf(read.toConfState()).equals(contentOf(stored));
        boolean canDecide = seats.isEmpty() || stored.getVotersCount() > 0;
        return isWhole && canDecide && !seats.containsKey(NodeState.NOBODY) ? read : null;
    }

    private static List<Object> contentOf(ConfState state) {
        return List.of(
                Set.copyOf(state.getVotersList()),
                Set.copyOf(state.getVotersOutgoingList()),
                Set.copyOf(state.getLearnersList()),
                Set.copyOf(state.getLearnersNextList()),
                state.getAutoLeave());
    }

    ConfState toConfState() {
        return ConfState.newBuilder()
                .addAllVoters(newSide())
                .addAllVotersOutgoing(oldSide())
                .addAllLearners(seated(seat -> seat == Seat.LEARNER))
                .addAllLearnersNext(seated(seat -> seat == Seat.DEMOTED))
                .setAutoLeave(leaderEndsJointPhase())
                .build();
    }

    /** All members, in {@link IdOrder}. */
    Set<String> ids() {
        return Collections.unmodifiableSet(seats.keySet());
    }

    /** The voters of both sides, in {@link IdOrder}. */
    List<String> voters() {
        return voters;
    }

    private List<String> newSide() {
        return seated(seat -> seat.isOnNewSide);
    }

    private List<String> oldSide() {
        return seated(seat -> isJoint() && seat.isOnOldSide);
    }

    private List<String> seated(Predicate<Seat> wanted) {
        return seats.entrySet().stream()
                .filter(member -> wanted.test(member.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean has(String id) {
        return seats.containsKey(id);
    }

    /** Whether the member votes on either side. */
    boolean votes(String id) {
        return seats.getOrDefault(id, Seat.LEARNER) != Seat.LEARNER;
    }

    /** Whether this member decides everything alone. */
    boolean isSoleVoter(String id) {
        return voters.size() == 1 && votes(id);
    }

    /** The other voter, if each side has the same two voters and this member is one of them. Otherwise it is {@link NodeState#NOBODY}. */
    String otherOfTwo(String id) {
        boolean isOneOfTwo = voters.size() == 2 && votes(id) && sides().size() == 1;
        return isOneOfTwo ? voters.get(1 - voters.indexOf(id)) : NodeState.NOBODY;
    }

    /** Whether the same members are a quorum in both. That holds for a joint phase in which only learners change. */
    boolean decidesLike(Configuration other) {
        return sides().equals(other.sides());
    }

    private Set<List<String>> sides() {
        return Set.copyOf(quorum.sides());
    }

    Quorum quorum() {
        return quorum;
    }

    boolean isJoint() {
        return phase != Phase.SETTLED;
    }

    boolean leaderEndsJointPhase() {
        return phase == Phase.JOINT;
    }

    /** Why the change does not fit, or null if it fits. */
    @Nullable
    ChangeObjection objectionTo(SeatChange change) {
        if (change.way() == SeatChange.Way.END_JOINT) {
            return isJoint() ? null : ChangeObjection.NOT_JOINT;
        }
        boolean isDirect = change.way() == SeatChange.Way.DIRECT;
        if (isJoint()) {
            return isDirect ? ChangeObjection.DIRECT_WHILE_JOINT : ChangeObjection.ALREADY_JOINT;
        }
        if (!isDirect && seats.isEmpty()) {
            return ChangeObjection.NO_OLD_SIDE;
        }
        if (change.isOfUnknownKind()) {
            return ChangeObjection.UNKNOWN_KIND;
        }
        Map<String, Seat> goal = change.appliedTo(seats);
        if (!goal.containsValue(Seat.VOTER)) {
            return ChangeObjection.NO_VOTER_LEFT;
        }
        long movedVotes = onTheWayTo(goal).values().stream()
                .filter(seat -> seat.isOnOldSide != seat.isOnNewSide)
                .count();
        return isDirect && movedVotes > 1 ? ChangeObjection.SEVERAL_VOTERS : null;
    }

    Configuration afterIfItFits(SeatChange change) {
        return objectionTo(change) == null ? after(change) : this;
    }

    /** The configuration after the change, which must fit. */
    Configuration after(SeatChange change) {
        return switch (change.way()) {
            case DIRECT -> new Configuration(change.appliedTo(seats), Phase.SETTLED);
            case JOINT -> new Configuration(onTheWayTo(change.appliedTo(seats)), Phase.JOINT);
            case JOINT_UNTIL_TOLD -> new Configuration(onTheWayTo(change.appliedTo(seats)), Phase.JOINT_UNTIL_TOLD);
            case END_JOINT -> new Configuration(atTheGoal(), Phase.SETTLED);
            case UNKNOWN -> throw new BrokenInvariantException("a change of an unknown kind cannot take effect");
        };
    }

    /** The seats of a joint phase between this configuration and the goal. */
    private Map<String, Seat> onTheWayTo(Map<String, Seat> goal) {
        Map<String, Seat> joint = new HashMap<>();
        voters.forEach(id -> joint.put(id, Seat.DEPARTING));
        goal.forEach((id, seat) -> joint.put(id, seat.reachedFrom(votes(id))));
        return joint;
    }

    private Map<String, Seat> atTheGoal() {
        Map<String, Seat> goal = new HashMap<>(seats);
        goal.values().removeIf(seat -> seat == Seat.DEPARTING);
        goal.replaceAll((id, seat) -> seat.isOnNewSide ? Seat.VOTER : Seat.LEARNER);
        return goal;
    }

    /** Whether the member stays throughout the change. A member that is removed and added again may have another log. */
    boolean keepsThroughout(SeatChange change, String id) {
        return has(id) && (!change.removes(id) || (change.way() != SeatChange.Way.DIRECT && votes(id)));
    }
}
