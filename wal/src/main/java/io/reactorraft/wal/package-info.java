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
 * <p>Start reading at {@code ChronicleLogStore}. The byte layout is at the end of this page, and
 * {@code server/docs/internals/formats.md} has the versions and the file names. The module has these further packages:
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
 * <p><b>Moving entries.</b> If a few entries keep a shared log above its budget, the log writes them again at its end. Such a
 * <i>move</i> is one document with a TRUNCATE and the same entries again. Its body is durable before its header is set, so a crash
 * never leaves a part of it. See {@code HeldEntries}.
 *
 * <p><b>Deleting a group.</b> A single record makes the deletion effective, so after a crash the group is either intact
 * or deleted.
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
 * <p>The log opens {@code java.lang.reflect} and {@code sun.nio.ch}, and exports {@code jdk.internal.ref}, to Chronicle's
 * module. It needs no native access.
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
 *
 * <h2>The format</h2>
 *
 * <p>Numbers are little-endian. Messages are encoded with Protobuf, and are defined in {@code raft.proto}.
 *
 * <h3>A segment</h3>
 *
 * <p>A segment is a sequence of Chronicle <i>documents</i>, which are length-prefixed blocks. The first document is at
 * offset 0, and each is aligned to four bytes:
 *
 * <pre>
 *   u32  header: bit 31 not ready | bit 30 metadata of Chronicle's | bits 0..29 length of the body
 *   ...  body
 * </pre>
 *
 * <p>The header {@code 0x00000000} marks the end of the written data. {@code 0xC0000000} is the end mark that Chronicle
 * writes when it continues in the next file. Documents with bit 30 set contain Chronicle's own file header and index,
 * and are skipped. The body of any other document is a sequence of records. One fsync covers one document, or several
 * documents if the write is larger than 1 MiB.
 *
 * <p>Chronicle's metadata at the start of a segment may be outdated or damaged, and no checksum covers a document's
 * header. So a reader relies on the records: a document ends with the record that has the end-of-document flag, or with
 * the last record of the segment. A power failure may leave only the first records of a document, and those records are
 * valid.
 *
 * <p><b>Size.</b> A segment consists of one block of the Chronicle queue ({@code segmentBytes}, 64 MiB by default).
 * Chronicle makes the file a quarter longer, but the log does not use that part. A segment from before the log was last
 * opened ends with the page that contains its last record. So a file may be shorter than a block.
 *
 * <p><b>Leftover data.</b> A new segment is filled with zeros before it is used. A segment that release 0.2 wrote may
 * have leftover data after its last document, because that release reused old segment files. Leftover records have
 * lower numbers than the reader expects next. In addition, eight zero bytes follow the last document, and mark the end
 * of the written data.
 *
 * <h3>A record</h3>
 *
 * <pre>
 *    0  u32  CRC-32C of the eight bytes of checksum_seed and then of everything after this field, padding included;
 *            a SEGMENT_START, which contains the seed, is checked without it
 *    4  u32  bytes of payload
 *    8  u64  record number: from 1 on, without gaps along the whole log
 *   16  u8   type
 *   17  u8   flags
 *   18  u16  group number; 0: none
 *   20  ...  payload
 *       ...  zeros up to a multiple of four
 * </pre>
 *
 * <p>The flags are:
 *
 * <ul>
 * <li>Bit 0: the document ends with this record.
 * <li>Bit 1: only in a SNAPSHOT_MARK: the log did not contain the snapshot's last entry. The group's log is now empty,
 *     and continues after the snapshot's index.
 * <li>Bits 4..7: how many records directly before this one were not known to be durable when it was written; 15 means
 *     15 or more.
 * </ul>
 *
 * <p>The types are:
 *
 * <ul>
 * <li>1 SEGMENT_START, with the payload {@code SegmentStart}: always the first record of a segment. It contains the
 *     format version, the cluster, the node, the id of the data directory (data id), the number of the previous record,
 *     the number of groups that follow, {@code checksum_seed}, the segment's number, and {@code key_id}.
 * <li>2 GROUP_START, with the payload {@code GroupStart}: the state of a group at this point: number, id, last index
 *     and term, HardState, snapshot mark, and its own data id if it has rejoined.
 * <li>3 ENTRY, with the payload {@code Entry}: the next entry. If its index already exists, it replaces that entry and
 *     all later entries.
 * <li>4 TRUNCATE, with the payload {@code Truncation}: removes the entries after an index. It precedes every entry that
 *     replaces others.
 * <li>5 HARD_STATE, with the payload {@code HardState}: term, vote and commit index. It is written before the entries
 *     of the same append, and again after them if its commit index includes any of them.
 * <li>6 SNAPSHOT_MARK, with the payload {@code SnapshotMetadata}: records that the snapshot's file is durable.
 * <li>7 GROUP_DELETED, with the payload {@code GroupStart} with the id alone: the group with this record's group number
 *     is deleted.
 * <li>8 ID_REUSED, with the payload {@code GroupStart} with the id alone: a new group may reuse the id of this deleted
 *     group.
 * <li>9 GROUP_REJOINED, with the payload {@code GroupStart} with number, id and data id: the group starts again without
 *     data and with its own data id, even if it was deleted before.
 * </ul>
 *
 * <p><b>{@code checksum_seed}</b> is a random value that is included in the records' checksums, and is the same in all
 * segments of a data directory.
 *
 * <p><b>{@code key_id}</b> is reserved for encryption at rest. It would identify the key that encrypts the payloads,
 * while record headers stay unencrypted. It is empty in version 1, and a reader rejects any other value.
 *
 * <p>A segment starts with the <i>segment header</i>, which consists of a SEGMENT_START and one GROUP_START for every
 * known group. The log therefore remains readable when all earlier segments are deleted. For a new group, a GROUP_START
 * is written before any other record. Each group gets the lowest free group number, starting at 1.
 *
 * <p><b>Limits:</b> a record must fit into one document, and a document must fit into a quarter of a segment minus 64
 * bytes. A segment is at most 1 GiB. The GROUP_START records in a segment header may use at most half of the segment. A
 * group's id is 1 to 255 bytes long.
 *
 * <h3>Deleted groups</h3>
 *
 * <p>GROUP_DELETED frees the group's number. Recovery still reads and validates the group's earlier records, and then
 * discards them. After the existing groups, each later segment header lists the ids of the deleted groups, oldest
 * first. Each id is written as a GROUP_START with group number 0, and is included in the count
 * {@code SegmentStart.groups}. The oldest ids are omitted if there are more than 10,000, or if they would use more than
 * a sixteenth of a segment.
 *
 * <h3>Groups that have rejoined</h3>
 *
 * <p>GROUP_REJOINED assigns a group a number and its own data id of 16 random bytes, and removes the group from the
 * list of deleted ids. Because this is a single record, a crash leaves the group either unchanged or with its new data
 * id. Each later segment header repeats that data id in the group's GROUP_START, until the group is deleted. The group
 * counts towards the limits on the number of groups and on the header's size, even before it has an entry.
 *
 * <p>For a rejoined group, the metadata (note) in the state machine's on-disk store contains the group's own data id.
 * SEGMENT_START records, {@code wal.mark} and snapshot files contain the data id of the directory.
 *
 * <h3>The repair note</h3>
 *
 * <p>A corrupted bit in the last write looks the same as a write that a power failure interrupted. To avoid discarding
 * such a write, the log puts a <i>repair note</i> with parity data after each document. The note can reconstruct any
 * one of the pages that the document occupies. If small documents share a page, the note covers the whole page. The
 * first document of a segment has no note, nor do documents over 2 MiB. If one fsync covers several documents, the last
 * of them has a note. The note starts on the next page after the eight zero bytes that follow the document. The same
 * fsync covers the document and the note, and the next document overwrites the note.
 *
 * <pre>
 *    0  u64  "RRrepair"
 *    8  u32  CRC-32C of the eight bytes of checksum_seed and then of everything after this field
 *   12  u32  bytes of the note
 *   16  u64  number of the document's last record
 *   24  u64  offset in the file of the first page
 *   32  u32  bytes from there to the end of the document
 *   36  u32  CRC-32C of each page of 4096 bytes; of the last one, up to the end of the document
 *       ...  parity: the exclusive or of these pages and of bytes 0xA5; if there is only one, up to the end of
 *            the document
 * </pre>
 *
 * <p>The repair note is optional and does not affect the format version. A reader that does not support notes stops at
 * the zero bytes before the note, so it can open the log but cannot repair it.
 *
 * <h3>wal.mark</h3>
 *
 * <p>{@code wal.mark} stores the number of the last durable record. The file has two slots, at offsets 0 and 4096,
 * which are written alternately, one after each fsync of the log. The file itself is fsynced when the log has been idle
 * for 10 ms, and when the log is closed. Each slot has this layout:
 *
 * <pre>
 *    0  u32  CRC-32C of the 28 bytes after this field
 *    4  u32  zero
 *    8  u64  number of the last durable record
 *   16  16 bytes  data id
 * </pre>
 *
 * <p>Of the slots that have a valid checksum and the id of this data directory (the data id), recovery uses the one
 * with the higher record number. That number may be behind the end of the log, but is never ahead of it.
 *
 * <h3>The end of the log</h3>
 *
 * <p>A reader sorts the segments by number, and reads the records of each up to the {@code previous_record} in the next
 * segment's header. It ignores anything after that record, because an earlier recovery has discarded it. If two
 * segments have the same {@code previous_record}, the first contained only a header and was replaced by the second. The
 * last segment ends at the first byte that does not start a valid next record.
 */
@NullMarked
package io.reactorraft.wal;

import org.jspecify.annotations.NullMarked;
