/**
 * From a command to an entry: encoding, limits, streams, sessions, the time stamp, and forwarding to the leader. The leader's own
 * entries for settings and versions begin here, too.
 *
 * <p><b>Threads.</b> A command is encoded on the caller's thread, and appended or forwarded on the loop.
 *
 * <p><b>Shows.</b> {@code Proposer} to the API, {@code PendingProposals} to the loop, {@code ForwardedProposals} and {@code
 * PeerCalls} for requests between members.
 */
@NullMarked
package io.reactorraft.internal.proposal;

import org.jspecify.annotations.NullMarked;
