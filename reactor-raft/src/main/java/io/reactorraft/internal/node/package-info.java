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
 */
@NullMarked
package io.reactorraft.internal.node;

import org.jspecify.annotations.NullMarked;
