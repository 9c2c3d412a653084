/**
 * The node behind the API: its start and its stop, the messages and requests of peers, and the work in each turn of the
 * loop.
 *
 * <p>Begin with {@code LocalNode}. {@code NodeFactory} makes the node for the builder, and {@code NodeComponents}
 * connects its parts. {@code HostedNodes} has the nodes of a host. {@code NodeStop} lists the steps of a stop, each of
 * which has a share of {@code stopGrace}.
 *
 * <pre>
 * message:  Transport ─▶ PeerReceiver ─▶ MessageFilter ─▶ RunLoop ─▶ core ─▶ ReadyPipeline ─▶ LogQueue ─▶ the answer
 *
 * start:    LocalNode ─▶ Lifecycle ─▶ NodeStart ─┬─▶ NodeRecovery    opens the log, a store on disk and the port
 *                                                ├─▶ FirstStates     brings each state machine to a known state
 *                                                ├─▶ InitialBootstrap    finds the group, if this member was never in it
 *                                                ├─▶ SnapshotTaker   loads the newest snapshot, or the store's note
 *                                                └─▶ LoopStart       makes the core and begins the loop
 * </pre>
 *
 * <p><b>Threads.</b> The API is called on any thread. The classes of a turn run on the loop.
 *
 * <h2>Rules that are easy to break</h2>
 *
 * <ul>
 * <li>Open the port before the node asks to join, because the leader then connects to that port.
 * <li>Register the group with the transport before you give the transport the group's peers. The handshakes with those
 *     peers are what distinguishes a cloned data directory from the original.
 * <li>Let a removed member send its last messages before its connections close.
 * </ul>
 *
 * <p><b>Delayed messages.</b> {@code DelayedMessages} holds a new commit index back for at most 5 ms, so that the next
 * entries can carry it. The index is sent immediately if {@code BuiltInMachine.awaitedIndex} reports that somebody is
 * waiting for the entry, for example for the grant of a lock.
 *
 * <p><b>The idle mode</b> ({@code TickWork}). On an idle node, waking a thread costs more CPU time than the work that
 * the thread then does. So an idle leader sends only every third heartbeat, and an idle follower does not process a
 * heartbeat without news until its next tick. A node leaves this mode immediately on a proposal, a read, a transfer of
 * leadership, or an unreachable peer. The mode is not entered by a node that uses leases, nor by a follower that has
 * not heard from the leader for half of its election timeout.
 */
@NullMarked
package io.reactorraft.internal.node;

import org.jspecify.annotations.NullMarked;
