/**
 * The API of Reactor Raft, which is Raft consensus for Project Reactor. Begin with {@link io.reactorraft.RaftNode}.
 *
 * <h2>Why the API looks like this</h2>
 *
 * <ul>
 * <li><b>A node has one group.</b> Command and result types differ by group, so they belong to the node and not to each
 *     call.
 * <li><b>{@code apply} is synchronous.</b> This keeps it ordered and deterministic. A {@code Mono} would invite I/O.
 * <li><b>{@code read} runs a query on the apply thread,</b> so the state needs no locks.
 * <li><b>Exceptions are named by the caller's next step,</b> not by their cause.
 * <li><b>{@code RaftConfig} is not a record,</b> because a new component would break callers.
 * <li><b>Members have names, not numbers.</b> Numbers would need a second mapping on which all members agree. Where
 *     names need an order, shorter ones come first: {@code n2} before {@code n10}.
 * </ul>
 *
 * <h2>The packages of this module</h2>
 *
 * <ul>
 * <li>{@code machine}: a state machine that consists of an immutable state and one function, as a part of the API.
 * <li>{@code evolution}: optional interfaces that make upgrades of an application safer, as a part of the API.
 * <li>{@code codec}: the codec for Protocol Buffers, as a part of the API.
 * <li>{@code stream}: positions in the log, as a part of the API.
 * <li>{@code spi}: the interfaces of the log, the snapshot store, the transport, the group store, metrics and tracing.
 * <li>{@code spi.internal}: what the modules of this project share, such as {@code HostPort}, which parses addresses.
 * <li>{@code replicated}: the state that the runtime keeps equal on all replicas, as a function of the log.
 * <li>{@code core}: the Raft state machine. Messages and ticks go in, and a {@code Ready} comes out.
 * <li>{@code quorum}: majorities, as pure arithmetic.
 * <li>{@code proto}: the generated messages for the wire and the disk.
 * </ul>
 *
 * <p>The runtime is under {@code internal}, and may change with any release. {@link io.reactorraft.RaftNodeBuilder}
 * and {@code LocalHost} are its entry points. Each package uses only the packages that are listed after it.
 *
 * <ul>
 * <li>{@code blockhound}: the calls that BlockHound must allow.
 * <li>{@code discovery.node}: the node that keeps running while it leaves one group and joins the next.
 * <li>{@code discovery.record}: finding the group by its record in a database, and takeovers.
 * <li>{@code discovery.list}: finding or bootstrapping the group by a list of instances, such as a DNS name.
 * <li>{@code discovery}: the classes that both kinds of discovery share.
 * <li>{@code groupstore}: the lease, the claims and the saved state in a database.
 * <li>{@code node}: the start, the stop, requests of peers, each turn of the loop, and the nodes of a {@code RaftHost}.
 * <li>{@code bootstrap}: opening the log, bootstrapping or restoring a group, and forcing a new cluster.
 * <li>{@code members}: joining, and changes of the members.
 * <li>{@code peers}: rejecting peers, and terminating a node that does not belong to its group.
 * <li>{@code status}: the status and the gauges.
 * <li>{@code leadership}: the stream of leadership, leader-only work, handovers and priorities.
 * <li>{@code proposal}: turning a command into an entry, with limits, sessions, forwarding and versions.
 * <li>{@code rollout}: holding back commands that some member could not store, read or apply.
 * <li>{@code snapshot}: taking snapshots, compaction, and backups.
 * <li>{@code catchup}: retaining entries for lagging members, and sending and receiving snapshots.
 * <li>{@code stream}: streams of committed commands, and their positions.
 * <li>{@code read}: linearizable reads and leases.
 * <li>{@code log}: writing to the log store, and the messages that wait for the fsync.
 * <li>{@code apply}: applying entries, halting, skipping, restoring, and committing state on disk.
 * <li>{@code request}: the proposals and reads that wait for an outcome, and requests to other members.
 * <li>{@code check}: comparing this member's outcomes and state with the group's.
 * <li>{@code state}: the state machines, and the view of the applied state.
 * <li>{@code directory}: the current members.
 * <li>{@code context}: settings, services and the life cycle.
 * <li>{@code sleep}: letting the idle groups of a host sleep.
 * <li>{@code room}: the free disk space and the slots for snapshot transfers that the groups of a host share.
 * <li>{@code loop}: the run loop that owns the core.
 * <li>{@code threads}: threads and serial queues.
 * <li>{@code standalone}: the log and the snapshots of a group of one, in memory.
 * </ul>
 *
 * <h2>What is internal</h2>
 *
 * <p>No type below {@code internal} may appear in a public signature. Apart from {@code spi.internal} and a few shared
 * packages, no such type may appear in another module either. The exception is the test kit, which uses the runtime in
 * order to simulate it.
 *
 * <p>Released types cannot move to another package. So the top-level package of a module contains both its API and its
 * <i>wiring</i>, the code that assembles the components. Interfaces with a factory method, such as {@code Coordination}
 * and {@code RaftClient}, belong to the wiring. The check for dependency cycles treats the wiring as a separate
 * package. This module is the exception: {@code RaftNode.builder} creates the runtime, which in turn implements
 * {@code RaftNode}.
 */
@NullMarked
package io.reactorraft;

import org.jspecify.annotations.NullMarked;
