/**
 * Reports leadership to subscribers, runs leader-only work, and decides on handovers.
 *
 * <p>Begin with {@code LeadershipBroadcaster}, the hot stream of leadership, and with {@code LeadershipHandover}.
 * {@code LeaderWork} runs work while this node leads. {@code StallDetector} decides whether this node is fit to lead, and
 * {@code PreferredLeader} follows the priorities. {@code TieBreaker} lets one of two voters go on alone. The design is
 * in {@code server/docs/internals/elections.md}.
 *
 * <p>When the leader's process is gone, {@code FastFailover} lets the followers campaign in their {@code CampaignOrder}.
 * When all voters have just started, {@code FirstElection} lets the first in that order campaign at once.
 *
 * <p>The code calls an unhealthy member <i>unfit</i>.
 *
 * <p><b>Threads.</b> The loop decides. Subscribers are signalled on the signal thread.
 *
 * <h2>Successors</h2>
 *
 * <p>{@code Successors} knows which members have caught up. "Caught up" means the state, and not only the log. Each
 * answer to a heartbeat tells how far the follower has applied the log, and whether it is unfit, restores a snapshot or
 * is about to stop. A follower has caught up if it has applied what the leader had applied one to two election timeouts
 * ago. So a restore that began after the latest answer is no surprise: the follower was behind already.
 * {@code Peer.succession()} shows what speaks against a member.
 *
 * <p>These rules apply to a member that is down, is unfit or has not caught up:
 *
 * <ul>
 * <li>{@code transferLeadership} to the member is refused, and writes go on. If the member answers heartbeats, its next
 *     answer decides.
 * <li>A leader that stops, or has trouble with its disk, chooses the member only if there is no other voter.
 * <li>A leader whose state machine hangs or has halted does not choose the member while the member restores or is
 *     behind.
 * <li>If the member is a newcomer, it waits for its vote, unless a self-managing group would otherwise end with its
 *     leader.
 * <li>If the member has won an election, it hands over as soon as another voter has caught up.
 * </ul>
 *
 * <h2>The first election</h2>
 *
 * <p>Among voters with equal priority, the order of campaigns depends on the group's id, so that the leaders of many
 * groups are spread over the hosts. The voters learn each other's priorities in the handshakes and probes. If a voter
 * is missing, or already knows of a leader, the voters wait for the normal election timeout.
 *
 * <ul>
 * <li>In a new group, the other voters give the preferred voter a head start of one election timeout, unless its
 *     process has terminated. On a {@code RaftHost} the head start is five election timeouts, because a host that
 *     starts many groups may be seconds behind its peers.
 * <li>After a restart of all voters, the preferred voter cannot win if its log is shorter than the logs of a majority.
 *     The next voter in the order then campaigns instead. No voter extends its election timeout.
 * </ul>
 *
 * <p>A member skips the early campaign of a fast failover if it is unhealthy or is restoring a snapshot.
 *
 * <h2>Priorities</h2>
 *
 * <ul>
 * <li>A member with a low priority still campaigns. If it refused, it could block the group, because it may have the
 *     longest log.
 * <li>The preferred voter must not be about to be demoted or removed. With discovery, a learner can also be chosen, and
 *     is first promoted to voter.
 * <li>With a database, the member must be able to reach the database. To check that, it reads the group record once a
 *     second while its priority is higher than the leader's.
 * <li>Each failed transfer doubles the delay before the next transfer to that member, up to 64 times the initial delay.
 * <li>If no member has a higher priority than the leader, priorities cause no extra work.
 * </ul>
 *
 * <h2>Order of signals</h2>
 *
 * <p>When a node loses leadership, it first cancels leader-only work, so that no subscriber sees the loss while that
 * work is still running. Then subscribers see the role {@code FOLLOWER}, and finally the pending proposals fail.
 */
@NullMarked
package io.reactorraft.internal.leadership;

import org.jspecify.annotations.NullMarked;
