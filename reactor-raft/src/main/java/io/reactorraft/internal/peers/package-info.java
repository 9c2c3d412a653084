/**
 * Decides which peers this node refuses, and whether this node must end because its peers refuse it.
 *
 * <p>Begin with {@code PeerWatch.judge}. The transport's handshake has already refused peers of another cluster or an
 * earlier generation. The design is in {@code server/docs/internals/membership.md}.
 *
 * <ul>
 * <li>{@code HandshakeRules} says whether the log rules out the peer's id or data directory.
 * <li>{@code DiskRollbackDetector} recognises older copies and clones of a data directory, and {@code OtherGroups} recognises
 *     another group with the same name.
 * <li>{@code SelfRemoval} ends a member that does not belong to the group. {@code RefusalsByPeers} decides which refusal of a
 *     peer counts.
 * <li>{@code GoneMembers} and {@code MissingVoters} decide whether a self-managing group without a leader waits, or is
 *     lost.
 * <li>{@code DivergentLogAlarm} and {@code LostMajorityAlarm} report to the operator.
 * </ul>
 *
 * <p><b>Threads.</b> The transport's threads ask for verdicts. Everything else runs on the loop.
 *
 * <h2>Clones</h2>
 *
 * <p>A node names its peers to the transport only after its group has joined. So even the first handshake tells which
 * process calls.
 *
 * <p>A leader hears each member several times a second. So the leader never lets a clone in beside the original, and
 * never counts an entry that only the clone has. Two followers do not hear each other. A follower may mistake a clone
 * for a restart, and notices the mistake after a few seconds.
 *
 * <h2>Peers that refuse</h2>
 *
 * <p>A member does not refuse a peer whose log is ahead of its own: a later entry may have added that peer. A refused
 * member ends only if it follows no leader. Also, the refusal must come from a member that has read at least as much of
 * the log, or from most of the other members.
 *
 * <p>If the log never named a removed member's data directory, its id may have been added again. Then a refusal counts
 * only from a leader, or from a member that has applied an entry of a later term than the refused member knows. A
 * removed member that reaches none of those raises the alarm {@code NO_LEADER} after 30 s.
 *
 * <p>A single-member group shuts down if a node on its initial member list belongs to another group. The operator must
 * choose whose data to keep.
 *
 * <p>No id returns to a self-managing group, so the roster keeps only the latest removed members. A forgotten member
 * that comes back says in its handshake that it is a member, and how far it has read. A peer that has read at least as
 * far, and lacks that member, answers {@code REMOVED}.
 */
@NullMarked
package io.reactorraft.internal.peers;

import org.jspecify.annotations.NullMarked;
