/**
 * The log on memory-mapped Chronicle queues, and snapshots in files. Programs use
 * {@link io.reactorraft.wal.ChronicleLogStore} and {@link io.reactorraft.wal.FileSnapshotStore}. Tools use
 * {@link io.reactorraft.wal.LogInspection} and {@link io.reactorraft.wal.SnapshotCheck}.
 *
 * <p>The hidden classes of this package are the log itself. They share its format, so they stay together:
 *
 * <ul>
 * <li>Opening and recovery: {@code OpenLog}, {@code LogOpening}, {@code Recovery}. {@code WalMark} and
 *     {@code RepairNote} tell a torn write from damage.
 * <li>Writing, on the thread {@code raft-wal}: {@code WalThread}, {@code WalWriter}, {@code BatchEncoder},
 *     {@code SegmentWriter}.
 * <li>Reading old entries, on the thread {@code raft-wal-read}: {@code LogReader}, {@code EntryReader}.
 * <li>The format: {@code LogDirectory}, {@code Segment…} and {@code Record…}.
 * </ul>
 *
 * <p>Begin with {@code ChronicleLogStore}. The format is in {@code server/docs/internals/log-format.md}. The module has
 * these further packages:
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
 *                      all that     records,     one document    Chronicle's       shows what
 *                      waits        numbered                     appender, fsync   is durable
 * </pre>
 *
 * <p>Chronicle's appender finds the place of each document, sets its header and notes where the queue ends. The log
 * writes the body into the same pages before, in whole pages. If a kill cuts that short, there is no header. After a
 * loss of power, the checksums do not match. Only the pages of the document are fsynced, so Chronicle's notes at the
 * head of a segment may be old, or damaged. Nothing depends on them: a start reads the files without Chronicle, and the
 * running node does so, with a warning, if Chronicle cannot read one.
 *
 * <p><b>Why each opening has a queue of its own.</b> A new Chronicle appender looks through every file of its queue,
 * and may write an end mark into any of them, at a place that it reads from an unchecked header. That must not happen
 * to files with acknowledged entries. So an opening only reads the segments that it finds, and writes to a new queue.
 *
 * <h2>Deleting a prefix</h2>
 *
 * <p>Compaction deletes a segment when no group needs its entries any more, and the newest snapshot mark covers them.
 * The oldest segment goes first. The head that replaces the segment must be durable before.
 *
 * <p>The log renames the segment to the suffix {@code .old} and fsyncs the directory. The reading thread then deletes
 * the file. Writes go on meanwhile, unless they need a segment that is not prepared yet. A start deletes such files,
 * too, also those that 0.2 kept for reuse.
 */
@NullMarked
package io.reactorraft.wal;

import org.jspecify.annotations.NullMarked;
