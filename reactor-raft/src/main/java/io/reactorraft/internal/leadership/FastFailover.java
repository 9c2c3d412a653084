package io.reactorraft.internal.leadership;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Has a follower forget a leader that is lost, in two cases that the core cannot see.
 *
 * <p><b>The leader's process is gone</b>, as the transport says, or its host has fallen silent while the group slept.
 * The follower need not wait for an election timeout. It forgets
 * the leader, so that it gives others its pre-vote, and soon campaigns itself, by an ordinary pre-campaign. That changes
 * no term unless a majority misses the leader, too (thesis §9.6). So a mistake, of a firewall for instance, costs some messages
 * and nothing else. Members take turns ({@link CampaignOrder}), and each waits until all have had theirs before it tries again.
 *
 * <p><b>Nothing has come from the leader for two election timeouts.</b> Most followers have asked for votes by then. One that has
 * yet to apply a change of the members may not, and would refuse others its vote.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #heard} and {@link #gone}.
 */
public final class FastFailover {

    static final Duration FIRST_WAIT = Duration.ofMillis(20);

    /**
     * Longer than the time between two members' hearing of the same death, which is up to 50 ms on a busy machine. Two that stand
     * at the same moment split the vote, and then wait for an election timeout.
     */
    static final Duration WAIT_A_RANK = Duration.ofMillis(100);

    static final int MAX_ATTEMPTS = 5;

    private final NodeContext node;
    private final MemberDirectory members;
    private final StallDetector health;
    private volatile long heardNanos;
    private boolean silent;
    private long episode;

    public FastFailover(NodeContext node, MemberDirectory members, StallDetector health) {
        this.node = node;
        this.members = members;
        this.health = health;
        this.heardNanos = node.nanoTime();
    }

    /** A message came in. Any thread. */
    public void heard(Message message) {

        switch (message.getType()) {
            case MSG_APPEND, MSG_HEARTBEAT, MSG_SNAPSHOT -> heardNanos = node.nanoTime();
            default -> {}
        }
    }

    /** Once a tick: forgets a leader that is silent. */
    public void tick(RawNode core) {
        long patience = 2 * node.config().electionTimeout().toNanos();
        boolean wasSilent = silent;
        silent = core.role() == RaftRole.FOLLOWER
                && !core.leaderId().isEmpty()
                && node.nanoTime() - heardNanos > patience;
        if (silent && wasSilent) { // else this process may have stood still itself, and has yet to read what came
            core.forgetLeader();
        }
    }

    /** The host of this sleeping follower's leader was heard. */
    public void heardAgain() {
        heardNanos = node.nanoTime();
    }

    /** The process of this peer is gone. Any thread. */
    public void gone(String peerId, boolean wasAsleep) {
        node.loop()
                .post(
                        wasAsleep
                                ? core -> lostInSleep(core, peerId)
                                : core -> lost(core, peerId, WAIT_A_RANK, List.of()));
    }

    /**
     * Hundreds of groups may lose their leader together, and their elections then take longer than {@link #WAIT_A_RANK}. The members of a
     * sleeping group are fit and have the same log, so the first in turn that is there can win, and the others leave it an election timeout
     * for that. A member in the middle of a write may have the longer log, and does not wait so long.
     */
    public void lostInSleep(RawNode core, String peerId) {
        Duration waitARank = core.isAtRest(List.of()) ? node.config().electionTimeout() : WAIT_A_RANK;
        lost(core, peerId, waitARank, node.unreachablePeers());
    }

    private void lost(RawNode core, String peerId, Duration waitARank, List<String> absent) {
        Set<String> voters = members.roster().voters();
        boolean followed = core.role() == RaftRole.FOLLOWER && core.leaderId().equals(peerId);

        if (!followed || !voters.contains(node.settings().id()) || !health.mayVote()) {
            return;
        }
        core.forgetLeader();
        List<String> candidates = CampaignOrder.of(
                node.groupId(),
                Map.of(node.settings().id(), node.settings().leaderPriority()),
                voters.stream()
                        .filter(id -> !id.equals(peerId) && !absent.contains(id))
                        .toList(),
                node.peerStatuses());
        int rank = candidates.indexOf(node.settings().id());
        Duration round = WAIT_A_RANK.multipliedBy(candidates.size());
        long mine = ++episode;
        node.loop().postLater(FIRST_WAIT.plus(waitARank.multipliedBy(rank)), later -> campaign(later, mine, 1, round));
    }

    private void campaign(RawNode core, long which, int attempt, Duration round) {
        boolean isOver = which != episode || !core.leaderId().isEmpty() || !health.mayCampaignEarly();
        if (isOver) {
            return;
        }
        if (core.role() != RaftRole.CANDIDATE) { // one that has its pre-votes already is not to give them up
            core.campaign();
        }
        if (attempt < MAX_ATTEMPTS) {
            node.loop().postLater(round, later -> campaign(later, which, attempt + 1, round));
        }
    }
}
