package io.reactorraft.internal.peers;

import io.reactorraft.Alarm;
import io.reactorraft.Membership;
import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Configurations;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.status.Broadcaster;
import io.reactorraft.internal.status.NodeStatus;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/**
 * Decides which peers this node talks to, takes note of those that refuse it, and raises the alarms of both.
 *
 * <p><b>Threads.</b> The transport's threads ask and tell; all else is on the loop.
 */
public final class PeerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);

    private final NodeContext node;
    private final NodeSettings settings;
    private final MemberDirectory members;
    private final Configurations configurations;
    private final NodeStatus status;
    private final LeadershipHandover handover;
    private final RefusalsByPeers refusals;
    private final DiskRollbackDetector disks;
    private final OtherGroups otherGroups;
    private final SelfRemoval departure;
    private final DivergentLogAlarm histories;
    private final LostMajorityAlarm lostMajority;
    private final NoLeaderAlarm withoutLeader;
    private final GoneMembers goneMembers;
    private final MissingVoters missingVoters;
    private final Broadcaster<List<Peer>> broadcaster;
    private List<Alarm> alarms = List.of();
    private Set<String> halted = Set.of();
    private List<Alarm> fullVoters = List.of();
    private volatile long appliedTerm;
    private boolean readsBack;

    public PeerWatch(
            NodeContext node,
            MemberDirectory members,
            Configurations configurations,
            NodeStatus status,
            LeadershipHandover handover) {
        this.node = node;
        this.settings = node.settings();
        this.members = members;
        this.configurations = configurations;
        this.status = status;
        this.handover = handover;
        this.refusals = new RefusalsByPeers(Ticker.electionTicks(settings.config()));
        this.disks = new DiskRollbackDetector(
                node.threads().nanoTime(),
                node.config().electionTimeout().multipliedBy(2).dividedBy(3));
        this.otherGroups = new OtherGroups(settings.id(), node.threads().nanoTime());
        this.departure = new SelfRemoval(node, members, refusals, otherGroups);
        this.histories = new DivergentLogAlarm(
                settings, node.lease().breaksTies(), node.threads().nanoTime());
        this.lostMajority = new LostMajorityAlarm(settings);
        this.withoutLeader = new NoLeaderAlarm(node.config().electionTimeout());
        this.goneMembers = new GoneMembers(members);
        this.missingVoters = new MissingVoters(settings, goneMembers);
        this.broadcaster = new Broadcaster<>(node.signals());
    }

    /** How all members are; see {@link Membership#peers}. */
    public Flux<List<Peer>> peers() {
        return broadcaster.flux();
    }

    /** The loop runs from now on. */
    public void begin() {
        readsBack = status.isBehind();
    }

    public void end() {
        broadcaster.end();
    }

    /** The peer sent a heartbeat, or answered one. A resting leader sends three in an election timeout. Any thread. */
    public void heard(String peerId, boolean answered) {
        disks.heard(peerId);
        goneMembers.heard(peerId);
        if (answered) {
            status.heard(peerId);
        }
    }

    /** For how long the peer has answered no heartbeat; null: it never has. Any thread. */
    public @Nullable Duration silence(String peerId) {
        return status.silence(peerId);
    }

    /** Which members of a self-managing group will not come back. */
    public GoneMembers goneMembers() {
        return goneMembers;
    }

    /** Whether this self-managing group can never have a leader again. Any thread. */
    public boolean hasLostItsMajority() {
        return missingVoters.areGoneForGood();
    }

    /** The peer's process has ended, as far as the transport can tell. Any thread. */
    public void gone(String peerId) {
        disks.gone(peerId);
    }

    /** Where this node stands, as peers are told. Any thread. */
    public Standing standing() {
        return status.standing();
    }

    /** Somebody's handshake succeeded. Any thread. */
    public void met(Member peer) {
        members.met(peer);
        goneMembers.heard(peer.getId());
        DiskRollbackDetector.Finding found = disks.met(peer, shownBy(peer));
        node.loop().post(core -> {
            found(core, found);
            refusals.welcomed(peer.getId());
        });
    }

    private void found(RawNode core, DiskRollbackDetector.Finding found) {
        if (found == DiskRollbackDetector.Finding.CLONED) {
            configurations.dial(); // each is judged again, and the later process is let go of
        }
        if (found != DiskRollbackDetector.Finding.NOTHING) {
            // The peer may hold less than it has acknowledged. Only the next leader finds out, and sends it the rest.
            handover.toAnyVoter(core);
        }
    }

    /** Why this node does not talk to a peer; null: it does. Any thread. */
    public @Nullable Refusal judge(Member peer) {
        Refusal refusal = refusalOf(peer);
        if (refusal != null) {
            node.loop().wake(); // It may call for an alarm, and a sleeping node takes no tick by itself.
        }
        return refusal;
    }

    private @Nullable Refusal refusalOf(Member peer) {
        if (status.isBehind()) {
            // A peer whose disk the log has not named so far waits while the log is read back, for a bounded time.
            boolean isWelcomeByNow = !status.isReplaying() && HandshakeRules.judge(members.roster(), peer) == null;
            return members.notes(peer) || isWelcomeByNow
                    ? null
                    : new Refusal(
                            Verdict.NOT_YET,
                            "'" + settings.id() + "' is still starting, and has yet to read who its members are");
        }
        RaftStatus now = status.latest(); // before the members: they may know more, not less
        long knownIndex = members.index();
        Standing shown = shownBy(peer);
        Refusal another = otherGroups.objectionTo(peer, shown, members.roster());
        if (another != null) {
            return another;
        }
        if (settings.policy().leavesAtStop()
                && members.knowsItself()
                && HandshakeRules.wasRemoved(members.roster(), knownIndex, peer, shown)) {
            return new Refusal(
                    Verdict.REMOVED,
                    "the group has removed '" + peer.getId() + "', which had left or was silent",
                    knownIndex);
        }
        boolean knowsEnough = now.leadership().leading() || knowsOfAdmission(shown);
        Refusal refusal = members.judge(peer, knownIndex, knowsEnough);
        if (refusal != null && !hasReadFurther(shown, knownIndex)) {
            return now.appliedIndex() <= knownIndex
                    ? refusal
                    : new Refusal(
                            Verdict.NOT_YET,
                            "'" + settings.id() + "' installs a snapshot, and has yet to read who its members are");
        }
        return disks.objectionTo(peer, shown, now.appliedIndex());
    }

    /**
     * Whether the peer has read more of this group's log. Then this node lags, and may not know that the peer was let in. An emptied
     * disk has read nothing, and only the group's leader gives it the log.
     */
    private boolean hasReadFurther(Standing shown, long knownIndex) {
        Roster own = members.roster();
        return !own.founding().isEmpty()
                && own.founding().equals(shown.getFounding())
                && shown.getHeldIndex() > knownIndex;
    }

    /**
     * Whether this node has applied the change that let the peer in. A leader gave the peer the log after that change was committed, in the
     * peer's term at the latest. So the change comes before every entry of a later term.
     */
    private boolean knowsOfAdmission(Standing shown) {
        return shown.getHeldIndex() > Genesis.INDEX && shown.getTerm() < appliedTerm;
    }

    private Standing shownBy(Member peer) {
        return HandshakeRules.shownBy(peer, settings.groupId());
    }

    /** Whether the peer has said that its state machine has halted. Loop only. */
    public boolean hasHalted(String peerId) {
        return halted.contains(peerId);
    }

    /** Takes in what peers say of their disks and state machines, and what this node knows of them as their leader. Loop only. */
    public void listen(RawNode core, List<PeerStatus> told) {
        told.forEach(peer -> {
            Standing standing = peer.standing();
            if (standing != null) {
                found(core, disks.says(peer.peerId(), standing));
            }
        });
        fullVoters = FullDiskVoters.alarms(told, members.roster().confState(), core.leaderId());
        appliedTerm =
                Math.max(appliedTerm, node.services().log().view(node.groupId()).term(core.appliedIndex()));
        halted = told.stream()
                .filter(peer -> peer.standing() != null && peer.standing().getHaltedIndex() > 0)
                .map(PeerStatus::peerId)
                .collect(Collectors.toSet());
        core.progress()
                .forEach((id, progress) -> disks.acknowledged(id, Math.min(progress.match(), core.commitIndex())));
        disks.keep(
                members.roster().members().keySet(),
                told.stream().map(PeerStatus::peerId).collect(Collectors.toSet()));
    }

    /**
     * Whether a peer is a member, whatever generation of the group it last heard of. One that was left behind, and has a leader all the
     * same, belongs to an earlier generation that goes on beside this one. Any thread.
     */
    public boolean knows(Member peer) {
        boolean known = members.knows(peer);
        boolean isLeftBehind =
                !known && members.roster().beginnings().leftBehind().containsKey(peer.getId());
        String leader = shownBy(peer).getLeaderId(); // for a while it may be this node
        if (isLeftBehind && !leader.isEmpty() && !leader.equals(settings.id())) {
            otherGroups.goesOnWithout(peer.getId());
            node.loop().wake();
        }
        return known;
    }

    /** A peer refuses this node. Any thread. */
    public void refused(String peerId, Refusal refusal) {
        if (refusal.verdict() == Verdict.OTHER_GROUP) {
            otherGroups.refusedBy(peerId);
        }
        if (refusal.verdict() == Verdict.NOT_ADDRESSEE || refusal.verdict() == Verdict.WRONG_CLUSTER) {
            goneMembers.displaced(peerId);
        }
        node.loop().post(core -> refusals.refused(peerId, refusal));
    }

    /** Whether this node must end. */
    public SelfRemoval departure() {
        return departure;
    }

    /** Whether a peer refuses this node, and no leader has outweighed that yet. Any thread. */
    public boolean isRefused() {
        return refusals.any();
    }

    /** Whether a peer says that this node was removed. Loop only. */
    public boolean isSaidToBeRemoved() {
        return refusals.isRemovedForAny();
    }

    /** Once a tick. */
    public void tick(RawNode core) {
        broadcaster.show(status.peers());
        if (readsBack && !status.isBehind()) {
            readsBack = false;
            configurations.dial(); // peers that were told to wait are dialled at once
        }
        if (!readsBack) {
            histories.found(core.takeOtherHistories());
            if (!settings.policy().choosesVoters()) {
                lostMajority.tick(status.latest(), node.nanoTime());
            } else if (!node.lease().breaksTies()) { // A group in a store waits for its lease, and not for voters.
                missingVoters.tick(status.latest(), members.roster().confState(), node.nanoTime());
            }
            raiseAlarms();
        }
        passTime(core);
    }

    /** Once for each tick that passed while the node rested. */
    public void passTime(RawNode core) {
        departure.tick(core, readsBack);
    }

    /** Tells operators of copied disks and of other groups: also of one that went on from this group as a later generation. */
    private void raiseAlarms() {
        Map<String, Refusal> outweighed = refusals.outweighed();
        outweighed.keySet().retainAll(members.roster().members().keySet());
        List<Alarm> now = new ArrayList<>(disks.alarms());
        now.addAll(histories.alarms());
        now.addAll(missingVoters.alarms());
        now.addAll(fullVoters);
        if (!settings.policy().choosesVoters()) {
            now.addAll(withoutLeader.tick(status.latest().leadership().leaderId() != null, node.nanoTime()));
        }
        Alarm another = otherGroups.alarm();
        if (another != null) {
            now.add(another);
        }
        for (Refusal refusal : outweighed.values()) {
            if (refusal.verdict() == Verdict.WRONG_GENERATION) {
                now.add(new Alarm(Alarm.Kind.TWO_GROUPS, "two groups run under one name: " + refusal.reason()));
                break;
            }
        }
        if (!now.isEmpty() && !now.equals(alarms)) {
            now.stream()
                    .filter(alarm ->
                            alarm.kind() != Alarm.Kind.NO_LEADER || NoLeaderAlarm.mayLog(settings, node.nanoTime()))
                    .forEach(alarm -> LOG.error("{} {}", settings.logPrefix(), alarm.message()));
        }
        alarms = List.copyOf(now);
        status.raise(alarms);
    }
}
