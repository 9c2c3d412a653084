/**
 * The log on memory-mapped Chronicle queues, and snapshots in files. Programs use {@link io.reactorraft.wal.ChronicleLogStore} and
 * {@link io.reactorraft.wal.FileSnapshotStore}. Tools use {@link io.reactorraft.wal.LogInspection}.
 *
 * <p>The package-private classes implement the log. They share its format, so they stay together:
 *
 * <ul>
 * <li>Opening and recovery: {@code OpenLog}, {@code LogOpening}, {@code Recovery}. {@code WalMark} and {@code RepairNote} distinguish an
 *     incomplete write from damage.
 * <li>Writing, on the thread {@code raft-wal}: {@code WalThread}, {@code WalWriter}, {@code BatchEncoder}, {@code SegmentWriter}.
 * <li>Reading old entries, on the thread {@code raft-wal-read}: {@code LogReader}, {@code EntryReader}.
 * <li>The format: {@code LogDirectory}, {@code Segment…} and {@code Record…}.
 * </ul>
 *
 * <p>Start reading at {@code ChronicleLogStore}. The format is in {@code server/docs/internals/log-format.md}. The module has these further
 * packages:
 *
 * <ul>
 * <li>{@code internal.snapshots}: the snapshot files.
 * <li>{@code internal.groups}: the terms, the index and the cache of each group, in memory.
 * <li>{@code internal.files}: fsync, preallocation, locks and mappings.
 * <li>{@code internal.jvm}: the preparation of the JVM for Chronicle.
 * </ul>
 *
 * <h2>Writing</h2>
 *
 * <pre>
 * ChronicleLogStore ─▶ WalThread ─▶ WalWriter ─▶ BatchEncoder ─▶ SegmentWriter ─▶ GroupView
 *                      batches      numbers      encodes one     Chronicle's       publishes the
 *                      writes       records      document        appender, fsync   durable state
 * </pre>
 *
 * <p>Chronicle's appender positions each document, which is a batch of records. The log writes the body, padded to whole pages. The
 * appender then sets the header and records the end of the queue. If the process is killed in between, the header is missing. After a power
 * failure, the checksums reveal an incomplete write. Only the pages of the document are fsynced, so Chronicle's metadata at the start of a
 * segment may be stale or damaged. Nothing depends on that metadata: recovery reads the files without Chronicle, and a running node does
 * the same, with a warning, if Chronicle cannot read a file.
 *
 * <p><b>Why the log starts a new queue each time it is opened.</b> A new Chronicle appender scans every file of its queue, and may write an
 * end marker into any of them, at an offset that it reads from an unchecked header. That must not happen to files with acknowledged
 * entries. So Chronicle never appends to the segments of an earlier run.
 *
 * <h2>Deleting a prefix</h2>
 *
 * <p>Compaction deletes a segment when no group needs its entries any more, and the newest snapshot covers them. The oldest segment is
 * deleted first, and only after the header of a later segment, which repeats the state of all groups, is durable.
 *
 * <p>The log renames the segment to the suffix {@code .old} and fsyncs the directory. The reading thread then deletes the file. Writes
 * continue meanwhile, unless they need a segment that is not prepared yet. Leftover {@code .old} files are deleted at startup, including
 * those that release 0.2 kept for reuse.
 */
@NullMarked
package io.reactorraft.wal;

import org.jspecify.annotations.NullMarked;
