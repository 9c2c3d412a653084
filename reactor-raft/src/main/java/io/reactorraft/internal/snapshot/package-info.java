/**
 * Takes snapshots, compacts the log, and writes backups.
 *
 * <p>Begin with {@code SnapshotTaker}. {@code LogCompaction} deletes entries, and
 * {@code Backups} writes the state to a file. The design is in {@code server/docs/internals/storage.md}.
 *
 * <p><b>Threads.</b> The loop decides. The state is captured on the apply thread, and stored on the snapshot store's
 * thread.
 *
 * <h2>Rules that are easy to break</h2>
 *
 * <ul>
 * <li>Record a snapshot in the log before you compact the entries that it replaces. Otherwise a crash in between leaves
 *     neither those entries nor a valid snapshot.
 * <li>Capture a snapshot's state, members and configuration at the same index. Otherwise a member that loads the
 *     snapshot misses or repeats changes.
 * </ul>
 *
 * <h2>A log of several groups</h2>
 *
 * <p>The group with the oldest needed entry determines the size of a shared log. {@code SharedLogPressure} makes it let
 * go:
 *
 * <ul>
 * <li>A group with few writes takes a snapshot when it holds four times its {@code snapshotLogBytes} more of the log
 *     than the busiest group, or most groups, need.
 * <li>At three quarters of the disk budget, all groups release their entries except those in the newest quarter. This
 *     overrides {@code snapshotPause}, {@code keepEntries}, and the retention of entries for the previous snapshot. If
 *     the disk is full, the groups release all completed segments.
 * <li>A group that is stuck before uncommitted entries releases the applied ones, and the log moves the rest.
 * <li>{@code LOG_HELD} is raised when a group without a running node has prevented the deletion of a segment for a
 *     minute, or for 10 s if the log has grown by four segments in that time. The alarm also reports a running group
 *     that has retained more than the disk budget for a minute.
 * </ul>
 *
 * <h2>A temporary log</h2>
 *
 * <p>With discovery, the node keeps its log short:
 *
 * <ul>
 * <li>A segment uses 4 MiB, which is the first half of a Chronicle block. Segments are larger, up to 32 MiB, if
 *     {@code maxProposalBytes} requires it. An additional segment is created only if half a segment of disk space stays
 *     free for a snapshot.
 * <li>A snapshot is due when the log has grown by 2 MiB, or by the size of the last snapshot if that is larger. There
 *     is no minimum interval between snapshots.
 * <li>For slow followers, the log keeps up to 3 MiB of entries from before the snapshot, or the snapshot's size if that
 *     is larger ({@code LogTail}).
 * <li>New proposals wait while the leader has 3 MiB of unapplied entries. They also wait for an overdue snapshot to
 *     finish, for at most one election timeout ({@code LogBackpressure}).
 * <li>If the disk fills up, the node takes a snapshot and deletes all segments that the snapshot covers.
 * </ul>
 *
 * <p>The application's own snapshot settings override these defaults. A log store that it supplies through
 * {@code logStores} keeps its own sizes, and the node then uses the normal snapshot defaults.
 */
@NullMarked
package io.reactorraft.internal.snapshot;

import org.jspecify.annotations.NullMarked;
