package io.reactorraft.internal.members;

import io.reactorraft.Membership;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.internal.peers.SelfRemoval;
import io.reactorraft.internal.proposal.ProposalPipeline;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Handles membership for a node: asks the group to admit the node, and changes the members while the node leads. */
public final class GroupMembers {

    /** A member with this tag lets only nodes join that have it, too. The tag's value tells the others why. */
    private static final String EXCLUSIVE = "reactor-raft.exclusive";

    private final NodeContext node;
    private final NodeSettings settings;
    private final MemberDirectory directory;
    private final SelfRemoval departure;
    private final MembershipClient client;
    private final PeerWatch peers;
    private final LeadershipHandover handover;
    private final MemberChanges changes;
    private final GracefulLeave plannedStop;
    private final AddressUpdate ownAddress;
    private final Disposable.Swap joining = Disposables.swap();
    private volatile boolean isToJoin;
    private volatile boolean isAbandoned;
    private boolean asks;

    public GroupMembers(
            NodeContext node,
            MemberDirectory directory,
            LeadershipBroadcaster broadcaster,
            PeerWatch peerWatch,
            ProposalPipeline<?> proposals,
            LeadershipHandover handover) {
        this.node = node;
        this.settings = node.settings();
        this.directory = directory;
        this.departure = peerWatch.departure();
        this.client = new MembershipClient(node, directory, broadcaster, peerWatch, this::changeMembers);
        this.peers = peerWatch;
        this.handover = handover;
        this.plannedStop = new GracefulLeave(node, directory, broadcaster, peerWatch, handover.drains(), client);
        this.changes = settings.policy().choosesVoters()
                ? new VoterReconciler(node, directory, peerWatch, plannedStop, handover)
                : new MembershipChanges(
                        settings,
                        proposals::proposeOwn,
                        directory,
                        handover,
                        node.threads().wallClock());
        this.ownAddress = new AddressUpdate(node, directory, client);
    }

    /** What applications see of it. */
    public Membership membership() {
        return client;
    }

    /** These addresses are listed now, spelled as those of members. Until the first list, no member counts as unlisted. Any thread. */
    public void listed(Set<String> addresses) {
        peers.goneMembers().listed(addresses);
    }

    /** The instance at this address has this id. Any thread. */
    public void answeredAt(String address, String id) {
        peers.goneMembers().answeredAt(address, id);
    }

    /** Whether this self-managing group has had no leader for a while, and gone voters leave no majority. Any thread. */
    public boolean hasLostItsMajority() {
        return peers.hasLostItsMajority();
    }

    /** See {@code RaftNode.prepareToStop}. Never fails. Any thread. */
    public Mono<Void> giveUpVote() {
        handover.health().preparesToStop();
        return settings.policy().leavesAtStop() ? plannedStop.giveUpVote() : Mono.empty();
    }

    /** This node gives its group up. When it stops, it does not ask to be removed. Any thread. */
    public void abandon() {
        isAbandoned = true;
    }

    /** How this node leaves its group when it stops; null: it stays a member. Any thread. */
    public @Nullable GracefulLeave plannedStop() {
        return settings.policy().leavesAtStop() && !isAbandoned ? plannedStop : null;
    }

    /** Changes the members if this node leads. A request to join that came from the newcomer itself is passed on to the leader. */
    public Mono<Void> changeMembers(MemberRequest request, long limitNanos) {
        boolean joins = request.getKind() == MemberRequest.Kind.JOIN;
        if (joins && isToJoin) {
            return Mono.error(new IllegalStateException("'" + settings.id() + "' belongs to no group itself"));
        }
        String onlyForItsKind = settings.self().tags().get(EXCLUSIVE);
        if (joins && onlyForItsKind != null && !request.getMembers(0).containsTags(EXCLUSIVE)) {

            return Mono.error(RaftException.Rejected.membership(MembershipRefusal.REFUSED, onlyForItsKind));
        }
        if (joins && !request.getRelayed()) {
            return client.passOn(request.toBuilder().setRelayed(true).build(), limitNanos)
                    .then();
        }
        if (joins && !node.lease().whyNotHeld().isEmpty()) {
            return Mono.error(new RaftException.NotLeader(node.lease().whyNotHeld(), null));
        }
        if (joins && !mayJoin(request)) {
            return Mono.error(new RaftException.Overloaded(
                    "'" + request.getMembers(0).getId() + "' does not know the present secret of the group's record."
                            + " Only an instance that reads the same store as the leader gets in",
                    node.config().electionTimeout()));
        }
        Mono<Void> asked =
                node.loop().ask((core, sink) -> changes.request(core, request, node.nanoTime() + limitNanos, sink));
        return client.callBack(request)
                .then(asked)
                .timeout(
                        Duration.ofNanos(limitNanos).plus(node.config().electionTimeout()),
                        Mono.error(() -> new RaftException.OutcomeUnknown("the node is stopping, or its loop hangs")),
                        node.threads().timers());
    }

    private boolean mayJoin(MemberRequest request) {
        String id = request.getMembers(0).getId();
        return directory.roster().members().containsKey(id) || node.lease().admits(id, request.getProof());
    }

    /** At every tick of this node's leadership. Loop only. */
    public void lead(RawNode core) {
        changes.advance(core, node.nanoTime());
    }

    /** Whether somebody waits for this leader to change the members. Loop only. */
    public boolean awaitsTick() {
        return changes.isBusy() || plannedStop.isBusy();
    }

    /** Whether the members are as they should be, and this node is known at its address. Loop only. */
    public boolean isSettled() {
        Roster roster = directory.roster();
        return !isToJoin && !awaitsTick() && !roster.isUnderWay() && !roster.isJoint() && ownAddress.isAgreed();
    }

    /** At every tick. Loop only. */
    public void tick(RawNode core) {
        if (core.role() != RaftRole.LEADER) {
            changes.leadershipLost();
        }
        if (isToJoin && core.leaderId().isEmpty() != asks) {
            askOrWait(!asks);
        }
        ownAddress.tick(core);
        plannedStop.tick(core);
    }

    /** The loop begins. A node without a group asks to be let in, as soon as peers can reach it. Loop only. */
    public void begin(boolean toJoin) {
        plannedStop.begin();
        if (toJoin) {
            isToJoin = true;
            asks = true;
            joining.update(ask(settings.isFounder()));
        }
    }

    /** @param patient whether to wait for a leader however long there is none */
    private Disposable ask(boolean patient) {
        return Mono.delay(Duration.ZERO, node.threads().timers()) // not before the group receives, and not on the loop
                .then(Mono.defer(() -> new Joining(node, directory).run()))
                .retryWhen(Retry.indefinitely().filter(each -> patient && each instanceof RaftException.NotLeader))
                .subscribe(nothing -> {}, this::notLetIn);
    }

    /**
     * A leader talks only to nodes that it has let in, so the entry that says so is on its way. If the leader falls silent this node
     * asks again: it may have been removed since, and nobody else would tell it.
     */
    private void askOrWait(boolean ask) {
        asks = ask;
        joining.update(ask ? ask(true) : Disposables.disposed());
    }

    /** The refusal counts unless a leader talks to this node by now, which shows that it was let in. */
    private void notLetIn(Throwable why) {
        boolean posted = node.loop().post(core -> {
            if (core.leaderId().isEmpty()) {
                node.lifecycle().fail(why);
            } else {
                asks = false;
            }
        });
        if (!posted) {
            node.lifecycle().fail(why);
        }
    }

    /** This node may have joined or left with this change. Loop only. */
    public void membersChanged(Roster roster) {
        Member here = roster.members().get(settings.id());
        if (here != null && !HandshakeRules.isAnother(here.getDataId(), directory.ownDataId())) {
            isToJoin = false;
            joining.dispose(); // it is in, whatever becomes of the answer
        }
        departure.membersChanged(roster);
    }

    /** Nobody is to wait any more. Loop only. */
    public void end() {
        joining.dispose();
        ownAddress.end();
        plannedStop.end();
        changes.leadershipLost();
    }
}
