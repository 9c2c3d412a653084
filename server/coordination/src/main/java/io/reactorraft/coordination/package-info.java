/**
 * Locks, leaderships and a shared map for the instances of an application, kept by its own Raft group. Begin with {@link
 * io.reactorraft.coordination.Coordination}. A semicolon separates public types from hidden classes.
 *
 * <pre>
 *   what the application calls, on any thread
 *     the entry            Coordination; LocalCoordination
 *     locks                FencedLock, Grant; LocalLock, BlockingLock, ThreadHolds
 *     leaderships          Election; LocalElection, Leaderships
 *     the shared map       SharedMap, Entry; LocalMap, DecodedMap, UpdateQueues
 *     work under a name    Work, CancelThreads
 *     streams of changes   Views
 *   this process as an owner, on the owner's thread
 *     its session          SessionKeeper
 *     its requests         Owner, Claim, Patience, CommandQueue
 *     sessions of others   SessionExpiry
 *   a server's clients     GroupSessions, WaitingClients, ClientAnswers
 *   the replicated state, on the apply thread
 *     commands             CoordinationState, Commands, Results, Rules, Limits
 *     names and queues     HeldNames, SessionRequests
 *     sessions             OwnerSession, RequestNumbers, ClosedRequests, NumberRanges
 *     fences and ids       Numbers
 *     snapshots, hash      StateWriter, StateReader, StateHash
 *   the tie to the node    Group, PartGroup, Attachment, StateListener
 *   threads                BlockHoundRules; Workers
 * </pre>
 *
 * <p>The package stays whole. {@code Coordination} makes both the state and the owner, and the owner and the server's clients read the
 * state directly. A split into packages would make the state's classes public.
 */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
