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
 */
@NullMarked
package io.reactorraft.core;

import org.jspecify.annotations.NullMarked;
