/**
 * The Raft state machine, as a deterministic function: messages and ticks in, a {@link io.reactorraft.core.Ready} out.
 *
 * <p>Nothing here reads a clock, does I/O, starts a thread, logs, or knows Reactor. Time is {@code tick()}, and
 * randomness comes from a seed. That is what makes it possible to simulate whole clusters on one thread and to replay
 * any run by its seed.
 *
 * <p>The design is that of etcd-io/raft (Apache-2.0); see {@code META-INF/NOTICE}.
 *
 * <p>Begin with {@code RawNode}. {@code Admission} checks each message, and {@code RaftCore} brings it to the node's
 * {@code RoleState}.
 *
 * <ul>
 * <li>A {@code Follower} keeps its log by {@code Following}, and a {@code Candidate} counts votes. {@code Voting}
 *     answers in every role.
 * <li>A {@code Leader} owns {@code Proposals}, {@code Replication}, {@code LeaderReads}, {@code LeaderLease} and
 *     {@code Handover}. It has a {@code Progress} for each member, whose {@code Flow} says what may be sent.
 * <li>A {@code Configuration} gives each member a {@code Seat}, and follows a {@code SeatChange}.
 * <li>{@code RaftLog} is the log. {@code WriteQueue} makes a {@code Write} of what has changed, and
 *     {@code ReadyBuilder} completes the batch.
 * <li>Leases rest on {@code Promises}. {@code OtherHistories} and {@code TermStarts} tell two histories apart.
 * </ul>
 *
 * <h2>Differences from etcd-io/raft</h2>
 *
 * <ul>
 * <li>Members have names, not numbers. A configuration is an immutable map of seats.
 * <li>Each role is an object of its own, which is replaced whole. So nothing is reset when the role changes.
 * <li>The disk gets numbered writes ({@code Write}), each with the messages that it releases. One report covers all
 *     earlier writes.
 * <li>The core never waits for the disk. It asks the runtime for old entries ({@code LogRead}), and goes on meanwhile.
 * <li>Messages of peers are checked once, on the way in ({@code Admission}).
 * <li>Check-quorum alone gives no lease. A lease also needs promises, which votes carry to the next leader.
 * <li>Each term begins with a random mark, which tells two histories apart after data directories were put back from
 *     copies.
 * <li>One of two voters can go on alone, if a record in a shared store allows it ({@code TieBreak}).
 * <li>A leader always validates a change of the members. Two further options of etcd are missing, as
 *     {@code ReferenceOptions} in the simulation lists.
 * <li>Five further rules mend faults that our simulation found in etcd's design. {@code ReferenceCore} in the
 *     simulation lists them. For instance, a candidate asks for votes only once its term and its log are durable.
 * </ul>
 *
 * <p>etcd's test scripts check this core message by message. For these tests, a patch in the simulation restores etcd's
 * behaviour where this core deliberately differs.
 *
 * <h2>Data directories</h2>
 *
 * <p>The configuration has the id of each member's data directory, from the same entry or snapshot as the member's vote
 * ({@code Disks}). The transport delivers each message with the data id of its connection's handshake. The core refuses
 * a vote or an acknowledgement from any other directory, campaigns only if its own directory is the recorded one, and
 * ignores a heartbeat that is meant for another directory. A member whose directory is not recorded yet may have any
 * directory that no member has had. So the core's safety does not depend on the checks of the handshake. Only copies
 * and clones, which have the recorded id, need those checks.
 *
 * <h2>Two histories</h2>
 *
 * <p>If data directories are restored from copies of different times, a majority can elect a leader that is missing
 * committed entries. {@code OtherHistories} finds the members that differ:
 *
 * <ul>
 * <li>A follower compares its committed entries with each append, snapshot and read index of its leader. It rejects a
 *     leader that is missing them. It then serves no reads, not even stale reads, and forwards no writes.
 * <li>A leader compares the commit index in each heartbeat response. It treats a follower that differs as unreachable,
 *     and does not count that follower when it confirms reads.
 * <li>A candidate compares the commit index in each vote, and does not count a vote that differs. So neither side can
 *     elect a leader that destroys the other history.
 * </ul>
 *
 * <p>Two histories may have different entries with the same index and term. So a message that refers to an entry also
 * carries the random mark of that entry's term ({@code TermStarts}). Only the marks of the latest 100 terms are
 * remembered. An older term is assumed to match, so two histories that differ only in its mark go undetected.
 *
 * <h2>Two voters</h2>
 *
 * <p>In a group with a database, one of two voters can continue alone if it wins a <i>tie-break</i>, which is a
 * compare-and-set of the group record. The record <i>lists</i> the voters that have every committed entry, together
 * with a committed index at which that was true. The winner writes its term, and lists only itself. {@code TieBreak}
 * enforces these rules, and the package {@code internal.groupstore} has those for a failover of the database.
 *
 * <ul>
 * <li><b>The leader lists both voters only once the follower has an entry that was appended while exactly these two
 *     were the voters.</b> Otherwise the follower could be listed before it has the entries that the leader committed
 *     as the only voter. It wins a tie-break, and those entries are lost. Or three voters were just reduced to two, and
 *     the follower does not know that yet. Its vote elects the former third voter, while the leader continues alone.
 * <li><b>A leader that has requested a tie-break stops listing both voters in its renewals,</b> and repeats the request
 *     until it gets a response. Otherwise the leader wins, but its next renewal lists both voters again. The follower
 *     then wins a second tie-break, and both voters continue alone.
 * <li><b>Neither voter requests a tie-break if the record has a higher term, and a follower requests one only if the
 *     record lists it.</b> Otherwise the loser could read the winner's record and overwrite it with its own tie-break.
 * <li><b>A leader that the record does not list requests a tie-break only if it was previously the only voter, or would
 *     be allowed to list both voters.</b> Otherwise, just after three voters were reduced to two, the leader could win
 *     a tie-break while the follower's vote elects the former third voter as a second leader.
 * <li><b>The list is valid only if the voters have not changed since its index.</b> A voter also requests no tie-break
 *     if its log contains a membership change that lets others form a quorum without it. Otherwise a demoted member
 *     could win with an outdated list, although the other voters may have committed entries without it.
 * <li><b>A follower becomes a candidate in a new term before it requests a tie-break,</b> and waits three further
 *     election timeouts for the response. Otherwise it could, while its request is pending, acknowledge a membership
 *     change that lets others form a quorum without it. It then wins, and the group has two independent quorums.
 * <li><b>A won tie-break is valid for only one term and one set of voters.</b> Otherwise a late response of the
 *     database would make a member a quorum by itself, although the current voters may form a quorum without it.
 * <li><b>A leader that has requested a tie-break promotes no third member until it has demoted the other voter.</b>
 *     Otherwise the other two voters could form a quorum, although neither has the entries that the leader committed
 *     alone.
 * <li><b>A leader that is a quorum by itself removes the other voter from the record again in each renewal.</b>
 *     Otherwise, if the database loses the winning write, the other voter could win at any later time, without the
 *     entries that the leader committed alone.
 * </ul>
 *
 * <p>A voter requests a tie-break if the other voter's port refuses connections. A leader also requests one if a
 * heartbeat gets no response for half an election timeout, or if the follower accepts no entry for two election
 * timeouts. A follower requests one after it has not heard from the leader for one election timeout.
 *
 * <p>With lease reads, the winner still waits until the read lease that it promised to the previous leader has expired.
 */
@NullMarked
package io.reactorraft.core;

import org.jspecify.annotations.NullMarked;
