/**
 * Locks, leaderships and a shared map for the instances of an application, kept by its own Raft group. Begin with {@link
 * io.reactorraft.coordination.Coordination}. A semicolon separates public types from hidden classes.
 *
 * <pre>
 *   what the application calls, on any thread
 *     the entry            Coordination, RemoteCoordination; LocalCoordination
 *     locks                FencedLock, Grant; LocalLock, BlockingLock, ThreadHolds
 *     leaderships          Election, Leader; LocalElection, Leaderships
 *     the shared map       SharedMap, Entry; LocalMap, DecodedMap, UpdateQueues
 *     jobs                 Job, Schedule, Firing, JobEvent; Jobs, Interval
 *     for operators        CoordinationAdmin, JobStatus; BackendAdmin
 *     work under a name    Work, CancelThreads
 *   this process as an owner, on the owner's thread
 *     its session          SessionKeeper
 *     its requests         Owner, Claim, Patience, CommandQueue
 *   this process runs jobs, on the JobThread
 *     runs and claims      JobRunner, JobPlan, JobRun, JobLink, JobClock, JobEvents, JobLeaderships
 *   a server's clients     GroupSessions, WaitingClients, ClientAnswers
 *   the replicated state, on the apply thread
 *     commands             CoordinationState, Commands, Results, Rules, Limits
 *     names and queues     HeldNames, SessionRequests
 *     sessions             OwnerSession, RequestNumbers, ClosedRequests, NumberRanges
 *     jobs                 JobMemory, JobRules
 *     queries and lists    Queries, Listings
 *     fences and ids       Numbers
 *     snapshots, hash      StateWriter, StateReader, StateHash
 *   a replica as a backend
 *     what a process asks  ReplicaBackend, Views, SessionFeeds, Topics
 *     the tie to the node  Group, PartGroup, Attachment, StateListener, RulesGate
 *     sessions of others   SessionExpiry
 *   threads                BlockHoundRules; Workers
 * </pre>
 *
 * <p>The first three groups know the state only through a {@link io.reactorraft.coordination.backend.Backend}, so they also serve a client
 * of servers. The package stays whole, because {@code Coordination} makes both the state and the owner. A split into packages would make
 * the classes of both public.
 */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
