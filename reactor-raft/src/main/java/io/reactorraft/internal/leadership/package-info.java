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
 */
@NullMarked
package io.reactorraft.internal.leadership;

import org.jspecify.annotations.NullMarked;
