/**
 * The Raft state machine, as a deterministic function: messages and ticks in, a {@link io.reactorraft.core.Ready} out.
 *
 * <p>Nothing here reads a clock, does I/O, starts a thread, logs, or knows Reactor. Time is {@code tick()}, randomness
 * a seed. That is what makes it possible to simulate whole clusters on one thread and to replay any run by its seed.
 *
 * <p>The design is that of etcd-io/raft (Apache-2.0); see {@code META-INF/NOTICE}. This core differs in that members have names, old entries
 * are read without blocking, and messages are checked on the way in. Its leases rest on promises, and it tells two histories apart. It also
 * has five further rules, which {@code ReferenceCore} in the simulation lists.
 *
 * <p>{@code RawNode} is the way in. {@code Admission} checks each message, and {@code RaftCore} brings it to the node's {@code RoleState}.
 *
 * <ul>
 * <li>A {@code Follower} keeps its log by {@code Following}, and a {@code Candidate} counts votes. {@code Voting} answers in every role.
 * <li>A {@code Leader} owns {@code Proposals}, {@code Replication}, {@code LeaderReads}, {@code LeaderLease} and {@code Handover}. It has a
 *     {@code Progress} for each member, whose {@code Flow} says what may be sent.
 * <li>A {@code Configuration} gives each member a {@code Seat}, and follows a {@code SeatChange}.
 * <li>{@code RaftLog} is the log. {@code WriteQueue} makes a {@code Write} of what has changed, and {@code ReadyBuilder} completes the batch.
 * <li>{@code Promises} is what leases rest on. {@code OtherHistories} and {@code TermStarts} tell two histories apart.
 * </ul>
 */
@NullMarked
package io.reactorraft.core;

import org.jspecify.annotations.NullMarked;
