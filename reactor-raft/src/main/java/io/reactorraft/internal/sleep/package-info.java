/**
 * Lets the idle groups of a host sleep: they take no ticks and send no heartbeats, and one heartbeat between two hosts stands for all of
 * them. Begin with {@code GroupSleep}, which decides for one node. {@code HostHeartbeat} sends and watches for all nodes of a host.
 *
 * <p>To the core, sleep is time that does not pass. So no mistake here can break Raft's safety. A mistake could only delay an election, or
 * the moment at which a leader that is cut off steps down.
 *
 * <p><b>Threads.</b> {@code GroupSleep} runs on its node's loop. The rest is guarded by the lock of {@code HostHeartbeat}.
 */
@NullMarked
package io.reactorraft.internal.sleep;

import org.jspecify.annotations.NullMarked;
