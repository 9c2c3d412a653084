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
 * <p>{@code DiskRollbackDetector} monitors at most 1,024 members. Further members are not monitored for clones or older
 * copies.
 *
 * <h2>Peers that refuse</h2>
 *
 * <p>A member does not refuse a peer whose log is ahead of its own: a later entry may have added that peer. A refused
 * member ends only if it follows no leader. Also, the refusal must come from a member that has read at least as much of
 * the log, or from most of the other members. A node without a leader asks the members whether it is still a member.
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
 *
 * <h2>Lagging members</h2>
 *
 * <p>A lagging member may not know yet that a peer's data directory was replaced. It talks to the new directory if that
 * is further ahead in the log, but does not count it.
 *
 * <p>A member that installs a leader's snapshot counts the snapshot's voters and their directories at once, and can be
 * elected before its state machine is restored. Until then, it answers {@code NOT_YET} where its earlier members would
 * make it reject a peer. A new node waits for the end of its first restore, because it knows no addresses before.
 *
 * <h2>A group that rejoins</h2>
 *
 * <p>{@code RaftHost.rejoin} gives one group of a host its own random data id.
 *
 * <ul>
 * <li><b>The call is rejected if the host still has a term, an entry or a snapshot of the group.</b> A majority may
 *     depend on that data until the member's replacement is committed.
 * <li><b>A second call keeps the data id of the first,</b> and only {@code RaftHost.delete} discards it. The other
 *     members may already have recorded that id, and would reject a different one.
 * <li><b>A rejoining node never bootstraps a group,</b> because the group already exists, even if no member responds.
 * <li><b>A rejoining node rejects members whose release does not support {@code rejoin},</b> with the result
 *     {@code VERSION}, and ignores whether they accept it. They know only the id of the host's directory, and could
 *     mistake the node for the earlier voter.
 * <li><b>Each message from or to a rejoined node carries the sender's data id, and the data id that the sender has
 *     accepted for the recipient.</b> The message is dropped unless both are still current. A connection serves all
 *     groups of a host, so it stays open when one node is replaced and its earlier handshake no longer applies.
 * </ul>
 *
 * <p>Each snapshot transfer performs its own handshake. A request from or to a rejoined node does the same, until the
 * node's new data id has been announced on the hosts' shared connection.
 */
@NullMarked
package io.reactorraft.internal.peers;

import org.jspecify.annotations.NullMarked;
