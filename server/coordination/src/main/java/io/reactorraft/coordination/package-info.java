/**
 * Locks, leaderships and a shared map for the instances of an application, kept by its own Raft group. Begin with {@link
 * io.reactorraft.coordination.Coordination}.
 *
 * <p>The hidden classes, from the replicated state to the caller:
 * <ul>
 * <li>{@code CoordinationState}: what all instances agree on. {@code HeldNames} has the queues, {@code ClosedRequests} what must never be
 * granted, {@code Numbers} the one counter. The map is a tree of the package {@code store}. {@code StateWriter} and {@code StateReader} make
 * its snapshots, and {@code StateHash} the hash by which replicas are compared.
 * <li>{@code Owner}: this process as an owner. {@code SessionKeeper} keeps its session alive, and each {@code Claim} is a request for a name.
 * {@code Patience} limits the wait for a claim, and {@code Work} runs under it.
 * <li>{@code Attachment}: starts the listeners of a replica, for a process and for a server.
 * <li>{@code SessionExpiry}: ends the sessions of others.
 * <li>{@code GroupSessions} and {@code WaitingClients}: the {@link io.reactorraft.coordination.serving.ClientSessions} that a server offers.
 * <li>{@code LocalLock}, {@code BlockingLock}, {@code LocalElection} and {@code LocalMap}: what the application calls. {@code Views} shows
 * them changes.
 * </ul>
 */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
