package io.reactorraft.internal.members;

import com.google.protobuf.ByteString;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Works out which members the group is to have after a request, or why the request is refused. Each request builds on those before it,
 * also while they are under way. Pure.
 */
public final class MemberRequestRules {

    /** Members of a group. Larger majorities are slow, and each member costs its leader. */
    static final int MAX_MEMBERS = 64;

    /** Nodes that asked to join and were removed before they were members. Their disks are remembered, for they may ask once more. */
    static final int MAX_WITHDRAWN = 64;

    private final Roster roster;
    private final Map<String, Member> wanted = new LinkedHashMap<>();
    private final Set<ByteString> replaced = new LinkedHashSet<>();
    private final Set<String> atOnce = new LinkedHashSet<>();
    private final Set<ByteString> withdrawn = new LinkedHashSet<>();

    private MemberRequestRules(Roster roster) {
        this.roster = roster;
        MemberList target = roster.target();
        if (target != null) {
            replaced.addAll(target.getReplacedList());
            replaced.retainAll(roster.all().stream().map(Member::getDataId).toList());
            atOnce.addAll(target.getAtOnceList());
            withdrawn.addAll(target.getWithdrawnList());
        }
        List<Member> before =
                target != null && roster.isUnderWay() ? target.getMembersList() : List.copyOf(roster.all());
        before.forEach(member -> wanted.put(member.getId(), withDisk(member)));
    }

    /** A member keeps its disk, unless it is to come back with another one. */
    private Member withDisk(Member member) {
        Member known = roster.members().get(member.getId());
        return known == null || isReplaced(known)
                ? member
                : member.toBuilder().setDataId(known.getDataId()).build();
    }

    private boolean isReplaced(Member known) {
        return replaced.contains(known.getDataId());
    }

    /**
     * The members that the group is to have after this request.
     *
     * @param reachable whether a present member can be reached
     * @throws RaftException.Rejected if the request is refused
     */
    static MemberList after(Roster roster, MemberRequest request, Predicate<String> reachable) {
        String objection = objectionTo(request);
        if (objection != null) {
            throw refused(objection);
        }
        MemberRequestRules targets = new MemberRequestRules(roster);
        Set<ByteString> letIn = targets.letIn();
        targets.take(request, reachable);
        targets.withdraw(letIn);
        targets.checkWhole();
        targets.checkQuorum(reachable, !takesAVote(request));
        MemberList before = roster.target();
        MemberList same = MemberList.newBuilder()
                .addAllMembers(targets.wanted.values())
                .addAllReplaced(targets.replaced)
                .addAllAtOnce(
                        targets.atOnce.stream().filter(targets::losesItsVote).toList())
                .addAllWithdrawn(targets.withdrawn)
                .setNumber(before == null ? 0 : before.getNumber())
                .build();
        return same.equals(before)
                ? same
                : same.toBuilder().setNumber(same.getNumber() + 1).build();
    }

    /** Disks of nodes that are to become members. */
    private Set<ByteString> letIn() {
        return wanted.values().stream()
                .map(Member::getDataId)
                .filter(dataId -> !dataId.isEmpty() && !roster.hasSeen(dataId))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** A node that asked to join, and is not wanted any more, does not know that. */
    private void withdraw(Set<ByteString> before) {
        before.removeAll(letIn());
        withdrawn.addAll(before);
        while (withdrawn.size() > MAX_WITHDRAWN) {
            withdrawn.remove(withdrawn.iterator().next());
        }
    }

    /** Whether somebody loses a vote at once. With other requests nobody does before all new members are there. */
    private static boolean takesAVote(MemberRequest request) {
        return switch (request.getKind()) {
            case REMOVE, REPLACE -> true;
            case ADD -> request.getMembers(0).getLearner();
            default -> false;
        };
    }

    /** What is wrong with the request itself. Every request from outside is checked, since each member reads it from the log later. */
    public static @Nullable String objectionTo(MemberRequest request) {
        boolean many = request.getKind() == MemberRequest.Kind.RECONCILE;
        if (!many && request.getMembersCount() != 1) {
            return "the request names " + request.getMembersCount() + " members";
        }
        boolean withAddress =
                many || request.getKind() == MemberRequest.Kind.ADD || request.getKind() == MemberRequest.Kind.JOIN;
        for (Member each : request.getMembersList()) {
            if (withAddress && each.getAddressesCount() == 0) {
                return "'" + each.getId() + "' comes without an address";
            }
            try {
                for (String address : each.getAddressesList()) {
                    Objects.requireNonNull(io.reactorraft.Member.voter(each.getId(), address));
                }
                if (each.getAddressesCount() == 0) {
                    Objects.requireNonNull(io.reactorraft.Member.voter(each.getId(), "any:1")); // checks the id alone
                }
            } catch (IllegalArgumentException malformed) {
                return malformed.getMessage();
            }
        }
        return null;
    }

    private void take(MemberRequest request, Predicate<String> reachable) {
        if (request.getKind() == MemberRequest.Kind.RECONCILE) {
            reconcile(request.getMembersList());
            return;
        }
        Member asked = request.getMembers(0);
        String id = asked.getId();
        switch (request.getKind()) {
            case ADD -> put(asked);
            case REMOVE -> remove(asked, request.getAgain());
            case PROMOTE ->
                wanted.put(id, known(id).toBuilder().setLearner(false).build());
            case REPLACE -> replace(asked, request.getLookedUp() && !request.getAgain());
            case JOIN -> {
                if (request.getLost() && reachable.test(id)) { // its leader would not hear from it
                    throw refused("the leader hears '" + id
                            + "' where it was: if the request is not its own, another process runs with a"
                            + " copy of its data directory");
                }
                join(asked);
            }
            default -> throw refused("this version does not know the request " + request.getKindValue());
        }
    }

    private void put(Member asked) {
        if (asked.getLearner()) {
            atOnce.add(asked.getId());
        }
        want(asked, wanted.get(asked.getId()));
    }

    private void reconcile(List<Member> members) {
        Map<String, Member> before = Map.copyOf(wanted);
        wanted.clear();
        atOnce.clear();
        for (Member each : members) {
            if (wanted.containsKey(each.getId())) {
                throw refused("'" + each.getId() + "' is named twice");
            }
            want(each, before.get(each.getId()));
        }
    }

    /** A member that was to come back with another disk stays after all. */
    private void want(Member asked, @Nullable Member before) {
        Member there = roster.members().get(asked.getId());
        Member known = there != null && replaced.remove(there.getDataId()) ? there : before;
        ByteString dataId = known == null ? ByteString.EMPTY : known.getDataId();
        wanted.put(asked.getId(), plain(asked).setDataId(dataId).build());
    }

    /** A repeated request is done if that disk is gone. A disk that has come since stays. */
    private void remove(Member asked, boolean again) {
        boolean gone = isGone(asked);
        if (gone && !again && roster.members().containsKey(asked.getId())) {
            throw refused("'" + asked.getId()
                    + "' has come back with another disk than the one that is to go: look at the members again,"
                    + " and remove it if it is to go all the same");
        }
        if (!gone || !again) {
            wanted.remove(asked.getId());
            atOnce.add(asked.getId());
        }
    }

    /** Whether the request names a disk, and that is no member's any more. */
    private boolean isGone(Member asked) {
        if (asked.getDataId().isEmpty()) {
            return false;
        }
        if (!roster.hasSeen(asked.getDataId())) {
            throw refused("the group has never known '" + asked.getId() + "' by the data directory that is to go");
        }
        Member there = roster.members().get(asked.getId());
        return there == null || !there.getDataId().equals(asked.getDataId());
    }

    /**
     * Whether a repeated request would undo what others have asked for since its first attempt. Removals and replacements name a disk
     * instead, and no target.
     */
    static boolean isOvertaken(Roster roster, MemberRequest request) {
        boolean said = request.hasTargetBefore() || request.getKind() == MemberRequest.Kind.RECONCILE;
        MemberList target = roster.target();
        MemberList now = target == null ? MemberList.getDefaultInstance() : target;
        return request.getAgain() && said && !now.equals(request.getTargetBefore()) && !isWanted(roster, request);
    }

    /** Whether this is a request to join by a member that is still to be removed or replaced. Until then the group may need it. */
    static boolean isOfALeavingMember(Roster roster, MemberRequest request) {
        MemberList target = roster.target();
        return request.getKind() == MemberRequest.Kind.JOIN
                && target != null
                && request.getMembersList().stream().anyMatch(asked -> {
                    Member known = roster.members().get(asked.getId());
                    return known != null
                            && !HandshakeRules.isAnother(known.getDataId(), asked.getDataId())
                            && (!roster.isToCome(asked.getId()) || Roster.isReplaced(known, target));
                });
    }

    /** Whether the latest target agrees with the request, so that the request would change nothing. */
    static boolean isWanted(Roster roster, MemberRequest request) {
        MemberList target = roster.target();
        return switch (request.getKind()) {
            case ADD, PROMOTE, RECONCILE -> {
                try {
                    yield target != null && isSame(roster, target, after(roster, request, id -> true));
                } catch (RaftException.Rejected contradictory) {
                    yield false;
                }
            }
            default -> true;
        };
    }

    private static boolean isSame(Roster roster, MemberList one, MemberList other) {
        return plain(one).equals(plain(other))
                && roster.all().stream()
                        .allMatch(member -> Roster.isReplaced(member, one) == Roster.isReplaced(member, other));
    }

    private static Set<Member> plain(MemberList list) {
        return list.getMembersList().stream().map(each -> plain(each).build()).collect(Collectors.toSet());
    }

    /**
     * The member is to come back with an empty disk, perhaps at another address. It has no vote until it has caught up. If the old
     * disk is gone already the request is a repeated one, and the new disk stays.
     *
     * @param isPresent whether the present disk is meant, so that the request comes from a member that is behind if it names another one
     */
    private void replace(Member asked, boolean isPresent) {
        Member before = known(asked.getId());
        if (isGone(asked)) {
            if (isPresent) {
                throw refused("'" + asked.getId()
                        + "' has another disk by now, and the member that was asked has yet to read that:"
                        + " ask again, or another member");
            }
            return;
        }
        if (!before.getDataId().isEmpty()) {
            replaced.add(before.getDataId());
        }
        Member.Builder next = before.toBuilder().clearDataId();
        if (asked.getAddressesCount() > 0) {
            next.clearAddresses().addAllAddresses(asked.getAddressesList());
        }
        wanted.put(asked.getId(), next.build());
    }

    private void join(Member asked) {
        String id = asked.getId();
        Member before = wanted.get(id);
        if (before == null
                && (roster.removed().containsKey(id)
                        || roster.hasSeen(asked.getDataId())
                        || withdrawn.contains(asked.getDataId()))) {
            throw idUsed((roster.removed().containsKey(id) ? "'" + id + "'" : "the data directory of '" + id + "'")
                    + " was removed: add it again first (" + Advice.add(asked) + "), with an empty directory");
        }
        if (before != null && !before.getDataId().equals(asked.getDataId())) {
            boolean expected = before.getDataId().isEmpty() && !roster.hasSeen(asked.getDataId());
            if (!expected) {
                throw idUsed("'" + id + "' is a member with another disk: take another id, or have it replaced first"
                        + " (" + Advice.replace(id) + ")");
            }
        }
        boolean learner = before == null ? asked.getLearner() : before.getLearner();
        wanted.put(
                id,
                plain(asked).setLearner(learner).setDataId(asked.getDataId()).build());
    }

    private Member known(String id) {
        Member known = wanted.get(id);
        if (known == null) {
            throw RaftException.Rejected.membership(
                    MembershipRefusal.NOT_A_MEMBER,
                    "there is no member '" + id + "'; members: " + String.join(", ", new TreeSet<>(wanted.keySet())));
        }
        return known;
    }

    private static Member.Builder plain(Member asked) {
        return Member.newBuilder()
                .setId(asked.getId())
                .addAllAddresses(asked.getAddressesList())
                .setLearner(asked.getLearner());
    }

    private void checkWhole() {
        if (wanted.values().stream().allMatch(Member::getLearner)) {
            throw refused("no voter would be left");
        }
        if (wanted.size() > MAX_MEMBERS) {
            throw refused("a group has at most " + MAX_MEMBERS + " members");
        }
        Map<String, String> addresses = new LinkedHashMap<>();
        wanted.forEach((id, member) -> {
            String other = addresses.put(member.getAddresses(0), id);
            if (other != null) {
                throw refused("'" + id + "' and '" + other + "' would share the address " + member.getAddresses(0));
            }
        });
    }

    /**
     * A majority of the voters that would be left must be reachable. A change that takes no voter away puts nothing at risk.
     *
     * @param waits whether new voters come before others go, and so count; else only those count that can be reached
     */
    private void checkQuorum(Predicate<String> reachable, boolean waits) {
        List<String> voters = ids(wanted.values(), member -> !member.getLearner());
        List<String> now = ids(roster.all(), member -> !member.getLearner());
        List<String> left = ids(roster.all(), member -> !member.getLearner() && !isReplaced(member));
        left.retainAll(voters);
        if (left.size() == now.size()) {
            return;
        }
        long fresh = voters.stream()
                .filter(id -> !now.contains(id) && (waits || reachable.test(id)))
                .count();
        List<String> there = left.stream().filter(reachable).toList();
        long needed = (left.size() + fresh) / 2 + 1; // a replaced voter goes before it comes back
        if (there.size() + fresh < needed) {
            throw RaftException.Rejected.membership(
                    MembershipRefusal.QUORUM_AT_RISK,
                    "of the voters that would be left (" + String.join(", ", left) + ") " + needed
                            + " are needed, and " + there.size() + " can be reached"
                            + (there.isEmpty() ? "" : ": " + String.join(", ", there)));
        }
    }

    private static List<String> ids(Collection<Member> members, Predicate<Member> which) {
        return members.stream().filter(which).map(Member::getId).sorted().collect(Collectors.toList());
    }

    private boolean losesItsVote(String id) {
        Member known = roster.members().get(id);
        Member as = wanted.get(id);
        return known != null && !known.getLearner() && (as == null || as.getLearner());
    }

    private static RaftException.Rejected refused(String why) {
        return RaftException.Rejected.membership(MembershipRefusal.REFUSED, why);
    }

    private static RaftException.Rejected idUsed(String why) {
        return RaftException.Rejected.membership(MembershipRefusal.ID_USED, why);
    }
}
