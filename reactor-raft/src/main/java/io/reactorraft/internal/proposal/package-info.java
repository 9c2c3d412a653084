/**
 * Turns a command into an entry: encoding, limits, streams, sessions, the time stamp, and forwarding to the leader.
 *
 * <p>Begin with {@code ProposalPipeline}, which shows the way of a proposal up to the log.
 *
 * <p><b>Threads.</b> A command is encoded on the caller's thread, or by the {@code CommandQueue} if that thread is an event
 * loop. It is appended or forwarded on the loop. The transport's thread writes the request that forwards it.
 *
 * <p><b>Forwarding.</b> A follower forwards a proposal by request and response. The follower tries again only if the
 * request certainly was not carried out. Otherwise the outcome is unknown. A proposal waits while the connection is
 * full. See {@code OutgoingProposals} and {@code ForwardingProtocol}, and {@code ForwardedProposals} on the leader.
 *
 * <p><b>A stream is appended in pieces,</b> each as a whole or not at all. The next piece follows when the last piece is
 * applied. Otherwise a later command could be applied although an earlier command was refused. The price is a round trip
 * for each piece, and two on a follower, so pieces are filled, and grow. See {@code CommandStream} and {@code PieceSize}.
 *
 * <p><b>A state that cannot be saved takes only its repair.</b> The leader decides, because with a store it is the first
 * member that notices. See {@code StateRepairs}. The commands that wait for their trial count as pending proposals, and
 * fail after {@code requestTimeout}. Those that a slow round does not try fail with {@code Overloaded}.
 *
 * <p><b>A skip waits for all voters.</b> A voter that has applied the entry may have acknowledged the write. So each
 * member tells its peers where it has halted, and whether it has a state from before that entry. The leader appends
 * {@code UNDO} once every voter has said so, except the voters that the operator has named. The entry lists the members
 * that had halted. Any other member that undoes the entry raises {@code WRITE_UNDONE}. See {@code SkipCheck}.
 *
 * <p><b>Once a proposal may be in another member's log, its outcome is reported as unknown,</b> and never as failed,
 * because a later leader may still commit it.
 *
 * <p><b>Commands of event loops</b> wait to be encoded and dry-run in a queue of their own. That queue takes
 * {@code maxPendingProposals} commands in addition to the pending proposals, and each may wait for
 * {@code requestTimeout}. Beyond either limit, a command fails with {@code Overloaded}. The timeout of its request
 * begins only afterwards.
 */
@NullMarked
package io.reactorraft.internal.proposal;

import org.jspecify.annotations.NullMarked;
