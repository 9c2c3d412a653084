/**
 * The traffic of one connection: RSocket frames and their checks, batches of messages, chunks of snapshots, and the bounded queue of each
 * lane.
 *
 * <p>Everything runs on the event loop of its connection. Any thread may offer to a {@code LaneQueue}. Start reading at
 * {@code FrameConnection} and {@code FrameGuard}, from which the transport builds its connections.
 */
@NullMarked
package io.reactorraft.rsocket.internal.frames;

import org.jspecify.annotations.NullMarked;
