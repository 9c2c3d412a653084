package io.reactorraft.internal.members;

import io.reactorraft.core.ConfStates;
import io.reactorraft.internal.directory.MemberEntries;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.replicated.Roster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The next step from the members as they are to those that were asked for (§6).
 *
 * <p>New members come as learners, one by one. Once all that are to get a vote have caught up, everything that changes votes happens
 * in one step, a joint one if it is more than one change. So the group never has fewer voters that are up to date than before and
 * after. A leader that is to lose its vote hands over first.
 *
 * <p>Two kinds of voters go without waiting: one whose removal was asked for by itself, if the new members do not answer; and one
 * whose address a new member is to have.
 *
 * <p>Pure. Each leader takes the same steps, and can go on in the middle.
 */
final class NextMembershipStep {
    private static final MembershipChange NOTHING = MembershipChange.getDefaultInstance();

    private final Roster roster;
    private final MemberList target;
    private final Map<String, Member> wanted = new LinkedHashMap<>();
    private final View view;

    /**
     * A leader's view of its members.
     *
     * @param there those that it hears from: they are on their way, or ready
     * @param voting those of them that hold something of the log; the others vote for nobody
     * @param caughtUp those of them that could vote without holding the group up
     * @param triedSuccessors those that leadership was handed to in vain
     */
    record View(
            String self, Set<String> there, Set<String> voting, Set<String> caughtUp, Set<String> triedSuccessors) {}

    /**
     * The next action: a change to propose, or a handover.
     *
     * @param change to be proposed; null: leadership is to be handed over first
     * @param handOverTo to whom
     */
    record Step(@Nullable ConfChangeV2 change, @Nullable String handOverTo) {}

    private NextMembershipStep(Roster roster, MemberList target, View view) {
        this.roster = roster;
        this.target = target;
        this.view = view;
        target.getMembersList().forEach(member -> wanted.put(member.getId(), member));
    }

    /** Null: there is nothing to do, or nothing to be done yet. */
    static @Nullable Step next(Roster roster, View view) {
        MemberList target = roster.target();
        if (target == null || roster.isJoint() || roster.isAt(target)) {
            return null;
        }
        NextMembershipStep plan = new NextMembershipStep(roster, target, view);
        ConfChangeV2 members = plan.ofMembers();
        return members == null ? plan.ofVotes() : new Step(members, null);
    }

    /** What touches no vote. */
    private @Nullable ConfChangeV2 ofMembers() {
        for (Member each : roster.all()) {
            Member as = wanted.get(each.getId());
            if (each.getLearner() && (as == null || Roster.isReplaced(each, target))) {
                return MemberEntries.change(
                        List.of(ConfStates.single(ConfChangeType.REMOVE_NODE, each.getId())), NOTHING);
            }
        }
        for (Member each : wanted.values()) {
            Member known = roster.members().get(each.getId());
            if (roster.all().stream().anyMatch(leaving -> succeeds(each, leaving))) {
                continue;
            }
            if (known == null) {
                Member learner = each.toBuilder().setLearner(true).build();
                return change(ConfChangeType.ADD_LEARNER, learner);
            }
            boolean moves = !known.getAddressesList().equals(each.getAddressesList());
            if (moves && !Roster.isReplaced(known, target)) {
                Member moved = known.toBuilder()
                        .clearAddresses()
                        .addAllAddresses(each.getAddressesList())
                        .build();
                return change(ConfChangeType.UPDATE_NODE, moved);
            }
        }
        return null;
    }

    /** Whether a new member is to have the address of one that is to go. */
    private boolean succeeds(Member coming, Member leaving) {
        return !roster.members().containsKey(coming.getId())
                && !wanted.containsKey(leaving.getId())
                && coming.getAddressesList().equals(leaving.getAddressesList());
    }

    private @Nullable Step ofVotes() {
        List<String> promoted = new ArrayList<>();
        List<String> demoted = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        List<String> replaced = new ArrayList<>();
        for (Member each : roster.all()) {
            Member as = wanted.get(each.getId());
            if (as == null) {
                removed.add(each.getId());
            } else if (Roster.isReplaced(each, target)) {
                replaced.add(each.getId());
            } else if (each.getLearner() && !as.getLearner()) {
                promoted.add(each.getId());
            } else if (!each.getLearner() && as.getLearner()) {
                demoted.add(each.getId());
            }
        }
        List<String> ready = promoted.stream().filter(view.caughtUp()::contains).toList();
        boolean areAllThere =
                ready.size() == promoted.size() && roster.members().keySet().containsAll(wanted.keySet());
        boolean isAnyOnItsWay = promoted.stream()
                .anyMatch(id -> !ready.contains(id) && view.there().contains(id));
        List<ConfChangeSingle> changes = new ArrayList<>();
        Predicate<String> mayGo =
                id -> areAllThere || (!isAnyOnItsWay && target.getAtOnceList().contains(id));
        removed.stream().filter(mayGo).forEach(id -> changes.add(ConfStates.single(ConfChangeType.REMOVE_NODE, id)));
        demoted.stream().filter(mayGo).forEach(id -> changes.add(ConfStates.single(ConfChangeType.ADD_LEARNER, id)));
        if (changes.isEmpty() && ready.size() == promoted.size()) {
            removed.stream()
                    .filter(id -> wanted.values().stream()
                            .anyMatch(coming -> succeeds(
                                    coming,
                                    Objects.requireNonNull(roster.members().get(id)))))
                    .findFirst() // the next one when the one that comes has its vote: meanwhile there is a voter less
                    .ifPresent(id -> changes.add(ConfStates.single(ConfChangeType.REMOVE_NODE, id)));
        }
        if (!changes.isEmpty()
                || (removed.isEmpty() && demoted.isEmpty())) { // else all at once, when everybody is ready
            ready.forEach(id -> changes.add(ConfStates.single(ConfChangeType.ADD_VOTER, id)));
        }
        replaced.forEach(
                id -> changes.add(ConfStates.single(ConfChangeType.REMOVE_NODE, id))); // its disk is gone already
        return changes.isEmpty() ? null : step(changes);
    }

    private @Nullable Step step(List<ConfChangeSingle> changes) {
        List<String> voters = votersAfter(changes);
        long there = voters.stream().filter(view.voting()::contains).count();
        if (there < voters.size() / 2 + 1) {
            return null; // it was safe when it was asked for; it is again when they are back
        }
        if (!voters.contains(view.self())) {
            String successor = voters.stream()
                    .filter(id ->
                            !Objects.requireNonNull(roster.members().get(id)).getLearner())
                    .filter(view.voting()::contains)
                    .filter(view.caughtUp()::contains)
                    .filter(id -> !view.triedSuccessors().contains(id))
                    .findFirst()
                    .orElse(null);
            if (successor != null) {
                return new Step(null, successor);
            }
        }
        return new Step(MemberEntries.change(changes, NOTHING), null);
    }

    private List<String> votersAfter(List<ConfChangeSingle> changes) {
        Map<String, Boolean> votes = new LinkedHashMap<>();
        roster.all().forEach(member -> votes.put(member.getId(), !member.getLearner()));
        changes.forEach(each -> votes.put(each.getNodeId(), each.getType() == ConfChangeType.ADD_VOTER));
        return votes.keySet().stream().filter(votes::get).toList();
    }

    private static ConfChangeV2 change(ConfChangeType type, Member told) {
        return MemberEntries.change(
                List.of(ConfStates.single(type, told.getId())),
                MembershipChange.newBuilder().addMembers(told).build());
    }
}
