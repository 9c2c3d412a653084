/**
 * Moves each leadership to an instance that can run its jobs, if the instances of a group have different jobs. Begin
 * with {@code JobPlacement}. These types are public for the Spring Boot starter, and not for applications.
 *
 * <p>A job runs on the instance that holds its leadership. That is either a named leadership or, for a <i>plain</i>
 * job, the leadership of the group. Each instance publishes its <i>offer</i>, the list of jobs that it can run, in the
 * shared map {@code reactor-raft.jobs}. A leadership moves in four cases:
 *
 * <ul>
 * <li><b>A plain job is due that the leader cannot run.</b> The successor can run this job and all the leader's plain
 *     jobs. The handover waits for running leader-only calls, and for the leader's application runners if they may make
 *     such calls.
 * <li><b>Another instance has a higher leader priority,</b> and can run all the leader's plain jobs. The handover
 *     waits, without a timeout, for a moment at which no call runs.
 * <li><b>Another instance can run all the holder's jobs under a name, and at least one more.</b> The handover waits for
 *     the runs and calls under this name.
 * <li><b>An instance that waits for a name holds at least two leaderships fewer than the holder.</b> The waiting
 *     instance with the fewest leaderships gets the name, after the runs and calls under it.
 * </ul>
 *
 * <p>{@code JobBalancer} releases a named leadership, and {@code LeaderMoves} hands the group's leadership over. A
 * member does that by a Raft leadership transfer. A client of servers writes its successor's id to the shared map
 * {@code reactor-raft.leader}, and all other clients briefly stop campaigning.
 *
 * <p>An instance whose jobs are disabled holds their named leadership only while no other instance campaigns for it.
 * Direct calls of its leader-only methods therefore still work.
 */
@NullMarked
package io.reactorraft.coordination.internal.placement;

import org.jspecify.annotations.NullMarked;
