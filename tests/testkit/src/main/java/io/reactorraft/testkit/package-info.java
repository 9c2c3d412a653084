/**
 * Fixtures and contracts for those who build on Reactor Raft. A semicolon separates public types from hidden classes.
 *
 * <pre>
 *   an application's tests    TestRaft, FreePorts, NothingBlocks; TestGroup, ApplicationNode, WrappedNode, SharedResults,
 *                             NextFailures
 *   stores in memory          InMemoryDisk, InMemoryLogStore, InMemorySnapshotStore; InMemoryLog, InMemorySnapshot
 *   a network in memory       InMemoryNetwork, InMemoryTransport
 *   the stores' contracts     LogStoreContract, FullDiskContract, LogStoreWalk, SnapshotStoreContract
 *   the transport's contract  TransportContract, TransportNode, RecordingReceiver; TransportPeersContract,
 *                             TransportGroupsContract, TransportExchangesContract, TransportScenery
 *   linearizability           LinearizabilityChecker, History, Operation, Verdict, SequentialModel, KeyValueModel,
 *                             KeyValueCall, KeyValueAnswer; OrderSearch, Timeline, Explored, Counterexample
 *   simulations               SimulatedCluster, Simulation, SimulatedConnections, ManyGroups, FaultMode, SimulationReport,
 *                             Happening; Plan, Trial, SimulatedGroup, SimulatedMember, Replica, PartNode, Story, Telling
 *     time and chance         SimulatedWorld, SimulatedHost; VirtualTime, VirtualScheduler, Incarnation, Dice
 *     network and disks       SimulatedNetwork, SimulatedTransport, ProbingTransport, Weather, SimulatedDisk, DurableLog,
 *                             FaultySnapshotStore, DiskFailedException
 *     faults                  Arena, UniformFaults, PhasedFaults, Operator, CopiedDisks, MixedCopies
 *     clients                 Clients, SessionClient, StreamClient, CommandStream, MembershipQuestions, LeaderJob,
 *                             Patience
 *     checks                  Safety, Outcomes, Histories, HandedLog, LoggedConfigurations, Rehearsal, Recording,
 *                             ByteCounts
 *     bare cores              CoreCluster; CoreGroup, CoreNode, CoreApplier, CoreMachine, CoreLease, CoreRequests,
 *                             CoreChanges, CoreStanding, CoreWatch, LeaderWatch
 * </pre>
 *
 * <p>The public types are released, and they use the hidden classes. A split into packages would make those classes public.
 */
@NullMarked
package io.reactorraft.testkit;

import org.jspecify.annotations.NullMarked;
