package io.reactorraft.internal.members;

import io.reactorraft.RaftException;
import io.reactorraft.core.ConfStates;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.directory.MemberEntries;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.members.VoterSelection.Candidate;
import io.reactorraft.internal.members.VoterSelection.Health;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.replicated.Roster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import reactor.core.publisher.MonoSink;

/**
 * Manages the members and voters of a self-managing group, on its leader. At each tick it looks at the members anew,
 * and takes at most one step:
 *
 * <ul>
 *   <li>It changes the members: adds newcomers as learners, notes who leaves, and removes learners that stop or are gone.
 *   <li>It changes the votes to those of {@link VoterSelection}.
 *   <li>It hands leadership over, if it leaves itself or a learner is to lead ({@link HandoverBeforeLeaving}).
 * </ul>
 *
 * <p>One change serves all requests that wait, so fifty instances join or leave as fast as one. A voter becomes a learner before it is
 * removed. The entry of its removal tells a majority that the votes have changed, so nobody needs the former voter afterwards.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class VoterReconciler implements MemberChanges {

    /** The last leader stays for so many ticks after it has removed members, so that they hear of it. */
    private static final int FAREWELL_TICKS = 3;

    private final NodeSettings settings;
    private final GroupLease lease;
    private final MemberDirectory directory;
    private final PeerWatch peers;
    private final GracefulLeave plannedStop;
    private final LeadershipHandover handover;
    private final MemberLiveness attendance;
    private final JoinAndLeaveRequests requests;
    private final HandoverBeforeLeaving succession;
    private long term;
    private long changeIndex; // of this leader's latest change; before the first, of an entry of its term
    private long signOfLifeIndex; // of the change that the other of two voters was to acknowledge before a promotion
    private int farewellTicks;
    private boolean isUnderWay;

    VoterReconciler(
            NodeContext node,
            MemberDirectory directory,
            PeerWatch peers,
            GracefulLeave plannedStop,
            LeadershipHandover handover) {
        this.handover = handover;
        this.lease = node.lease();
        this.settings = node.settings();
        this.directory = directory;
        this.peers = peers;
        this.plannedStop = plannedStop;
        this.attendance = new MemberLiveness(node, directory, peers, handover.successors());
        this.requests = new JoinAndLeaveRequests(settings);
        this.succession = new HandoverBeforeLeaving(settings);
    }

    @Override
    public void request(RawNode core, MemberRequest request, long deadlineNanos, MonoSink<Void> answer) {
        if (core.role() != RaftRole.LEADER) {
            answer.error(
                    new RaftException.NotLeader(settings.id() + " does not lead", directory.find(core.leaderId())));
            return;
        }
        if (request.getKind() == MemberRequest.Kind.JOIN && !request.getLost()) {
            Member newcomer = request.getMembers(0);
            peers.goneMembers().answeredAt(newcomer.getAddresses(0), newcomer.getId());
        }
        requests.add(request, deadlineNanos, answer);
    }

    @Override
    public boolean isBusy() {
        return isUnderWay || !requests.isEmpty();
    }

    @Override
    public void advance(RawNode core, long nowNanos) {
        if (core.role() != RaftRole.LEADER) {
            return; // this very tick has ended the leadership
        }
        if (core.term() != term) {
            term = core.term();
            changeIndex = core.commitIndex();
            attendance.leadershipLost();
            succession.leadershipLost();
        }
        Roster roster = directory.roster();
        List<Candidate> members = attendance.take(core, nowNanos);
        requests.answer(roster, nowNanos);
        // A leader without a vote has inherited the change that took it, and LeadershipHandover hands over.
        isUnderWay = core.appliedIndex() < changeIndex
                || roster.isJoint()
                || !roster.voters().contains(settings.id())
                || takeStep(core, roster, members, nowNanos);
        if (!isUnderWay) {
            farewellTicks = Math.max(0, farewellTicks - 1);
        }
        plannedStop.isLastMember(
                !isUnderWay && farewellTicks == 0 && members.stream().noneMatch(this::mayTakeOver));
    }

    private static boolean mayLead(Candidate member) {
        return member.stage() == Stage.STAYS && member.health() == Health.CAUGHT_UP;
    }

    private boolean mayTakeOver(Candidate member) {
        return !member.id().equals(settings.id()) && member.health().compareTo(Health.SILENT) < 0;
    }

    /** Returns whether there was something to do. */
    private boolean takeStep(RawNode core, Roster roster, List<Candidate> members, long nowNanos) {
        if (core.tieBreak().isAlone()) {
            // The other voter keeps its session as a learner, and gets its vote back once it has acknowledged this
            // change.
            String other = core.tieBreak().otherVoter();
            return propose(core, List.of(ConfStates.single(ConfChangeType.ADD_LEARNER, other)), List.of());
        }
        // Stages come first, or votes would go to members that leave.
        boolean hasNewStages = roster.all().stream().anyMatch(member -> requests.stageOf(member) != member.getStage());
        if (hasNewStages && changeMembers(core, roster, members)) {
            return true;
        }
        if (!attendance.isComplete(members)) {
            changeMembers(core, roster, members);
            return true;
        }
        Set<String> voters =
                new TreeSet<>(VoterSelection.voters(members, settings.id(), settings.maxVoters(), lease.breaksTies()));
        Set<String> current = holdersOfLatestChange(core);
        List<String> successors = successors(members, voters, current);
        String nominee = handover.nominee(core);
        if (nominee != null && members.stream().anyMatch(each -> each.id().equals(nominee) && mayLead(each))) {
            if (changeIndex <= handover.nominatedIndex()) {
                return askForSignOfLife(core, roster, nominee);
            }
            voters.add(nominee); // as the leader it deals the seats anew
            successors = roster.voters().contains(nominee) && current.contains(nominee) ? List.of(nominee) : successors;
        }
        if (!successors.isEmpty()) {
            handover.appendLastEntries(core);
        }
        return succession.tick(core, successors, nowNanos)
                || changeVotes(core, roster, voters, current)
                || changeMembers(core, roster, members);
    }

    /** A change without effect, for the member to acknowledge. A vote for a learner that has just died would end a group of two. */
    private boolean askForSignOfLife(RawNode core, Roster roster, String id) {
        Member unchanged = Objects.requireNonNull(roster.members().get(id));
        return propose(core, List.of(ConfStates.single(ConfChangeType.UPDATE_NODE, id)), List.of(unchanged));
    }

    /** Members that have acknowledged the latest change. They lived a moment ago, which a recent heartbeat does not show as well. */
    private Set<String> holdersOfLatestChange(RawNode core) {
        Map<String, PeerProgress> progress = core.progress();
        return progress.entrySet().stream()
                .filter(each -> each.getValue().match() >= changeIndex)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Voters that can take over from this leader, if it leaves and its work has ended. */
    private List<String> successors(List<Candidate> members, Set<String> voters, Set<String> current) {
        Stage own = Objects.requireNonNull(directory.roster().members().get(settings.id()))
                .getStage();
        if (!plannedStop.hasLeaderWorkEnded()) {
            return List.of();
        }
        return members.stream()
                .filter(member -> member.votes() && member.health() == Health.CAUGHT_UP)
                .filter(member -> member.stage().compareTo(own) < 0)
                .map(Candidate::id)
                .filter(id -> voters.contains(id) && current.contains(id))
                .sorted(Comparator.comparingInt(handover.successors()::priority).reversed())
                .toList();
    }

    /** Waits until all new voters, and most of the voters afterwards, hold the latest change. A dead majority would end the group. */
    private boolean changeVotes(RawNode core, Roster roster, Set<String> voters, Set<String> current) {
        List<ConfChangeSingle> changes = new ArrayList<>();
        boolean areReady = voters.stream().filter(current::contains).count() > voters.size() / 2;
        for (Member member : roster.all()) {
            String id = member.getId();
            if (member.getLearner() && voters.contains(id)) {
                changes.add(ConfStates.single(ConfChangeType.ADD_VOTER, id));
                areReady &= current.contains(id);
            } else if (!member.getLearner() && !voters.contains(id)) {
                changes.add(ConfStates.single(ConfChangeType.ADD_LEARNER, id));
            }
        }
        String other = core.tieBreak().otherVoter();
        boolean promotes = voters.stream().anyMatch(id -> !roster.voters().contains(id));
        if (areReady && promotes && !other.isEmpty() && signOfLifeIndex != changeIndex) {
            // A leader with a promotion in its log may not go on alone, so the other voter has to be alive right now.
            boolean isTaken = askForSignOfLife(core, roster, other);
            signOfLifeIndex = isTaken ? changeIndex : signOfLifeIndex;
            return isTaken;
        }
        return areReady && propose(core, changes, List.of());
    }

    private boolean changeMembers(RawNode core, Roster roster, List<Candidate> members) {
        List<ConfChangeSingle> changes = new ArrayList<>();
        List<Member> told = new ArrayList<>();
        for (Candidate each : members) {
            Member member = Objects.requireNonNull(roster.members().get(each.id()));
            Stage stage = requests.stageOf(member);
            if (member.getLearner() && (stage == Stage.STOPS || attendance.isGivenUp(each))) {
                changes.add(ConfStates.single(ConfChangeType.REMOVE_NODE, each.id()));
                farewellTicks = FAREWELL_TICKS;
            } else if (stage != member.getStage()) {
                changes.add(ConfStates.single(ConfChangeType.UPDATE_NODE, each.id()));
                told.add(member.toBuilder().setStage(stage).build());
            }
        }
        for (Member newcomer : requests.newcomers(roster)) {
            changes.add(ConfStates.single(ConfChangeType.ADD_LEARNER, newcomer.getId()));
            told.add(newcomer);
        }
        return propose(core, changes, told);
    }

    /** Returns whether a change was appended. */
    private boolean propose(RawNode core, List<ConfChangeSingle> changes, List<Member> told) {
        if (changes.isEmpty()) {
            return false;
        }
        ConfChangeV2 change = MemberEntries.change(
                changes,
                MembershipChange.newBuilder()
                        .addAllMembers(told)
                        .setForgets(true)
                        .build());
        boolean isTaken = core.objectionTo(change) == null && core.proposeConfChange(change) == StepOutcome.TAKEN;
        if (isTaken) {
            changeIndex = core.lastIndex();
            String other = core.tieBreak().otherVoter();
            if (changes.contains(ConfStates.single(ConfChangeType.ADD_LEARNER, other))) {
                attendance.lostVote(other);
            }
        }
        return isTaken;
    }

    @Override
    public void leadershipLost() {
        isUnderWay = false;
        requests.leadershipLost();
        plannedStop.isLastMember(false);
    }
}
