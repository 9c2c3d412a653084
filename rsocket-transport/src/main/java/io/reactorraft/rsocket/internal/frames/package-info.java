/**
 * What travels over one connection: RSocket frames and their checks, batches of messages, chunks of snapshots, and the bounded
 * queue of each lane.
 *
 * <p>Everything runs on the event loop of its connection. Any thread may offer to a {@code LaneQueue}. The transport builds its
 * connections from {@code FrameConnection} and {@code FrameGuard}.
 */
@NullMarked
package io.reactorraft.rsocket.internal.frames;

import org.jspecify.annotations.NullMarked;
