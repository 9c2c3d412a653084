package io.reactorraft.replicated;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.core.ConfStates;
import io.reactorraft.core.Disks;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MembershipChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The group's configuration and members at one index of the log: a function of the log, and part of every snapshot.
 *
 * <p>The core puts changes in force on the loop, a little later than they are applied; a snapshot must not be ahead of its
 * index, nor behind. So the apply thread keeps its own, by the same arithmetic. Immutable.
 *
 * @param members everybody in {@code confState}, those that are about to leave included
 * @param removed who left, until added again, the latest last: at most {@link #MAX_REMOVED}
 * @param dataIds of every disk that ever was a member's, the latest last: at most {@link #MAX_DATA_IDS}
 * @param target what the group is to become, as it was last asked for; null: nothing was
 * @param beginnings how often the group began anew, and without whom
 */
public record Roster(
        ConfState confState,
        Map<String, Member> members,
        Map<String, Member> removed,
        Set<ByteString> dataIds,
        @Nullable MemberList target,
        Beginnings beginnings) {

    /** Removed members that are remembered; the oldest are forgotten, and then look like strangers. */
    public static final int MAX_REMOVED = 1_000;

    /** Disks that are remembered; the oldest are forgotten, except the first, by which the group is known. */
    public static final int MAX_DATA_IDS = 10_000;

    /** Removed members that a self-managing group remembers, or all that the latest change removed. No id returns to such a group. */
    public static final int MAX_RECENTLY_REMOVED = 16;

    public static final Roster EMPTY =
            new Roster(ConfState.getDefaultInstance(), Map.of(), Map.of(), Set.of(), null, Beginnings.NONE);

    /**
     * The group's generation, and the members that were left behind when the group began anew.
     *
     * @param generation how often one member alone went on with it
     * @param leftBehind who did not go on then, until added again
     */
    public record Beginnings(long generation, Map<String, Member> leftBehind) {
        public static final Beginnings NONE = new Beginnings(0, Map.of());

        public Beginnings {
            leftBehind = Collections.unmodifiableMap(leftBehind);
        }
    }

    public Roster {
        members = Collections.unmodifiableMap(members);
        removed = Collections.unmodifiableMap(removed);
        dataIds = Collections.unmodifiableSet(dataIds);
    }

    /** As a snapshot has it. */
    public static Roster of(ConfState confState, GroupState group) {
        return new Roster(
                confState,
                byId(group.getMembersList()),
                byId(group.getRemovedList()),
                new LinkedHashSet<>(group.getDataIdsList()),
                group.hasTarget() ? group.getTarget() : null,
                new Beginnings(group.getGeneration(), byId(group.getLeftBehindList())));
    }

    private static Map<String, Member> byId(List<Member> list) {
        Map<String, Member> members = new LinkedHashMap<>();
        list.forEach(member -> members.put(member.getId(), member));
        return members;
    }

    /** Adds it to what a snapshot holds. */
    public void into(GroupState.Builder group) {
        group.addAllMembers(members.values())
                .addAllRemoved(removed.values())
                .addAllDataIds(dataIds)
                .setGeneration(beginnings.generation())
                .addAllLeftBehind(beginnings.leftBehind().values());
        if (target != null) {
            group.setTarget(target);
        }
    }

    public Collection<Member> all() {
        return members.values();
    }

    /**
     * What the committed change makes of it. One that cannot be read, or is not possible, changes nothing, here as on
     * every replica.
     */
    public Roster after(Entry entry) {
        try {
            ConfChangeV2 change = ConfChangeV2.parseFrom(entry.getData());
            MembershipChange told = MembershipChange.parseFrom(change.getContext());
            ConfState next = confState;
            for (ConfChangeV2 step : steps(change, told)) {
                next = ConfStates.after(next, step);
                if (next == null) {
                    return this;
                }
            }
            return with(next, told);
        } catch (InvalidProtocolBufferException garbled) {
            return this;
        }
    }

    /** The first members come one by one, and the last ones go so: a group of none cannot become many in one step. */
    public List<ConfChangeV2> steps(ConfChangeV2 change, MembershipChange told) {
        if (!told.getGenesis().isEmpty()) {
            return change.getChangesList().stream().map(Roster::alone).toList();
        }
        return beginsAnew(told) ? stepsTo(confState, told.getMembers(0).getId()) : List.of(change);
    }

    /** From whatever the configuration is to that of one voter, each step a legal one. */
    private static List<ConfChangeV2> stepsTo(ConfState from, String sole) {
        List<ConfChangeV2> steps = new ArrayList<>();
        if (from.getVotersOutgoingCount() > 0) {
            steps.add(ConfChangeV2.getDefaultInstance()); // leaves the joint configuration
        }
        if (!from.getVotersList().contains(sole)) {
            steps.add(alone(ConfStates.single(ConfChangeType.ADD_VOTER, sole)));
        }
        Set<String> others = new LinkedHashSet<>(from.getVotersList());
        others.addAll(from.getLearnersList());
        others.addAll(from.getLearnersNextList());
        others.remove(sole);
        others.forEach(id -> steps.add(alone(ConfStates.single(ConfChangeType.REMOVE_NODE, id))));
        return steps;
    }

    private static ConfChangeV2 alone(ConfChangeSingle change) {
        return ConfChangeV2.newBuilder().addChanges(change).build();
    }

    private boolean beginsAnew(MembershipChange told) {
        return told.getGeneration() > beginnings.generation() && told.getMembersCount() == 1;
    }

    /** The first disk that the log ever named: it tells this group from others of its name. Empty: none so far. */
    public ByteString founding() {
        return dataIds.isEmpty() ? ByteString.EMPTY : dataIds.iterator().next();
    }

    public long generation() {
        return beginnings.generation();
    }

    private Roster with(ConfState next, MembershipChange told) {
        Map<String, Member> known = new LinkedHashMap<>(members);
        boolean anew = beginsAnew(told); // with that member as it is, whatever its disk was before
        List<Member> news = anew
                ? told.getMembersList()
                : told.getMembersList().stream().map(this::noted).toList();
        news.forEach(member -> known.put(member.getId(), member));
        Map<String, Member> stay = new LinkedHashMap<>();
        Map<String, Member> gone = new LinkedHashMap<>(removed);
        Map<String, Member> left = new LinkedHashMap<>(beginnings.leftBehind());
        known.forEach((id, member) -> {
            Member as = in(next, member);
            if (as != null) {
                stay.put(id, as);
                gone.remove(id);
                left.remove(id);
            } else if (members.containsKey(id)) {
                (anew ? left : gone).put(id, member);
            }
        });
        Beginnings now = new Beginnings(anew ? told.getGeneration() : beginnings.generation(), latest(left));
        Roster after = new Roster(next, stay, latest(gone), used(news), anew ? null : target, now);
        return told.getForgets()
                ? after.remembering(Math.max(MAX_RECENTLY_REMOVED, known.size() - stay.size()))
                : after;
    }

    /** With so many of the removed members, and without the disks of the others. The first disk stays. */
    private Roster remembering(int count) {
        Map<String, Member> recent = byId(removed.values().stream()
                .skip(Math.max(0, removed.size() - count))
                .toList());
        Set<ByteString> needed = new HashSet<>(Set.of(founding()));
        members.values().forEach(member -> needed.add(member.getDataId()));
        recent.values().forEach(member -> needed.add(member.getDataId()));
        Set<ByteString> disks = new LinkedHashSet<>(dataIds);
        disks.retainAll(needed);
        return new Roster(confState, members, recent, disks, target, beginnings);
    }

    private static Map<String, Member> latest(Map<String, Member> gone) {
        while (gone.size() > MAX_REMOVED) {
            gone.remove(gone.keySet().iterator().next());
        }
        return gone;
    }

    private Set<ByteString> used(List<Member> told) {
        Set<ByteString> used = new LinkedHashSet<>(dataIds);
        told.stream().map(Member::getDataId).filter(id -> !id.isEmpty()).forEach(used::add);
        while (used.size() > MAX_DATA_IDS) {
            used.remove(used.stream().skip(1).findFirst().orElseThrow());
        }
        return used;
    }

    /** The group is to become this; a newer target takes the place of an older one. */
    public Roster aimingAt(MemberList wanted) {
        return new Roster(confState, members, removed, dataIds, wanted, beginnings);
    }

    /** A member keeps the disk that it is known by, and no disk comes back: an emptied one is another member. */
    private Member noted(Member told) {
        Member before = members.get(told.getId());
        ByteString known = before == null ? ByteString.EMPTY : before.getDataId();
        if (known.isEmpty() && !hasSeen(told.getDataId())) {
            return told;
        }
        return told.toBuilder().setDataId(known).build();
    }

    /** Those of both halves, if the configuration is joint. */
    public Set<String> voters() {
        Set<String> voters = new HashSet<>(confState.getVotersList());
        voters.addAll(confState.getVotersOutgoingList());
        return voters;
    }

    public boolean isJoint() {
        return confState.getVotersOutgoingCount() > 0;
    }

    /**
     * Whether this member is to go, and to come back with another disk. Said by name: that a target knows nothing of a
     * disk says nothing, since it may have been made before the disk was noted.
     */
    public static boolean isReplaced(Member known, MemberList target) {
        return !known.getDataId().isEmpty() && target.getReplacedList().contains(known.getDataId());
    }

    /** Whether the members are these. */
    public boolean isAt(MemberList wanted) {
        if (isJoint() || wanted.getMembersCount() != members.size()) {
            return false;
        }
        for (Member each : wanted.getMembersList()) {
            Member known = members.get(each.getId());
            if (known == null
                    || known.getLearner() != each.getLearner()
                    || !known.getAddressesList().equals(each.getAddressesList())
                    || isReplaced(known, wanted)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the group is still on its way to its target. */
    public boolean isUnderWay() {
        return target != null && !isAt(target);
    }

    public Disks disks() {
        return new Disks(members, dataIds);
    }

    /** Whether this disk is, or was, a member's. */
    public boolean hasSeen(ByteString dataId) {
        return dataIds.contains(dataId);
    }

    /** Whether the target has a member of this id. */
    public boolean isToCome(String id) {
        return target != null
                && target.getMembersList().stream()
                        .anyMatch(wanted -> wanted.getId().equals(id));
    }

    /** The member as the configuration has it; null: it has not. */
    private static @Nullable Member in(ConfState state, Member member) {
        String id = member.getId();
        boolean learner = state.getLearnersList().contains(id);
        boolean votes = state.getVotersList().contains(id)
                || state.getVotersOutgoingList().contains(id);
        if (!learner && !votes) {
            return null;
        }
        return member.getLearner() == learner
                ? member
                : member.toBuilder().setLearner(learner).build();
    }
}
