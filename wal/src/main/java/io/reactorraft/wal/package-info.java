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
 * <p>Start reading at {@code ChronicleLogStore}. The format is in {@code server/docs/internals/formats.md}. The
 * module has these further packages:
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
 *
 * <h2>Recovery at startup</h2>
 *
 * <ol>
 * <li>Acquire the file lock, and sort the segments by number.
 * <li>Read each segment header. Every header must contain this node, this cluster, the same id of the data directory,
 *     and the number from its file's name. A file without a complete header is treated as left over from a crash,
 *     unless its content proves that the header had been durable (see step 4).
 * <li>Read the records of each segment up to the {@code previous_record} in the next segment's header. All these
 *     records must be present, valid, consecutively numbered, and consistent with the log so far. Each header must
 *     follow the last record before it, and must repeat the state of each group.
 * <li>The last segment ends at the first byte that does not start a valid next record. If a repair note can repair the
 *     document at that point, continue reading. Otherwise treat the write as interrupted by a crash, unless one of two
 *     facts proves that it had been durable. Either a valid record follows, whose count of preceding unsynced records
 *     shows that the damaged record had already been fsynced. Or {@code wal.mark} contains a higher record number than
 *     the last valid record.
 * <li>Check that each group's recorded snapshot covers all indexes before the group's first entry.
 * <li>If a commit index is beyond the last entry, lower it to the index of that entry.
 * </ol>
 *
 * <p>If a check fails, the log refuses to start, reports the file and offset, and changes nothing.
 * {@code raft-server wal inspect} shows everything that can still be read. Nothing is changed either if the startup
 * fails because a state machine's store does not match a log that the node does not share. If the startup fails at
 * another step, the log may already have created a new segment file.
 *
 * <p><b>A client's command may contain bytes that look like records.</b> Such a record after a harmless partial write
 * would prevent the node from starting. So the checksums include the random {@code checksum_seed}, which clients do not
 * know. The seed does not protect against someone who can write to the disk. For the same reason, the search for a
 * later valid record stops after it has checksummed sixteen times the size of the file.
 *
 * <p>After the checks have passed, recovery rewrites and fsyncs the valid part of the last segment. A killed process
 * may have written that data only to the page cache. An fsync alone would not be enough, because after a failed fsync
 * the kernel does not write the same pages again. Recovery then creates and fsyncs a new segment, and fsyncs
 * {@code wal.mark}. Only then does it delete obsolete files.
 *
 * <h2>Platforms</h2>
 *
 * <p>The JVM option {@code --sun-misc-unsafe-memory-access=allow} suppresses the warning that Chronicle Queue uses
 * {@code sun.misc.Unsafe}. A {@code jlink} image must include the {@code jdk.unsupported} module. Chronicle's warnings
 * about thread affinity are harmless. To hide them, set the level of the {@code net.openhft} logger to {@code ERROR}.
 *
 * <p>The body of a document is written to the mapped pages with the {@code write} system call. On Linux, {@code msync}
 * of those pages is enough for an fsync. On other systems {@code FileChannel.force} follows, because on macOS only that
 * call flushes the drive's cache. On btrfs, ZFS and bcachefs, preallocation does not guarantee space, so the log checks
 * the free space before each write.
 *
 * <p>At most 8 MiB of each group's newest entries are cached in memory ({@code cacheBytes}). Chronicle loads no file
 * {@code system.properties} unless one is named with {@code -Dsystem.properties}.
 */
@NullMarked
package io.reactorraft.wal;

import org.jspecify.annotations.NullMarked;
