/**
 * Streams of committed commands, and positions in the log. Each subscriber is a {@code Cursor} on the log, whether it replays old commands or
 * follows new ones. It always asks for the command at an index, so there is no switch at which a command could be lost or doubled.
 *
 * <p><b>Threads.</b> Cursors run on the signal thread. The apply thread only wakes them.
 *
 * <p><b>Shows.</b> {@code CommitStreams} and {@code Positions} to the API, and {@code CommitStreams} to compaction.
 */
@NullMarked
package io.reactorraft.internal.stream;

import org.jspecify.annotations.NullMarked;
