/**
 * Snapshot files: their format, how they are written and read, and which of them are kept.
 *
 * <p>Files are read and written on the thread {@code raft-snapshots}. Start reading at {@code SnapshotShelf}, which manages the files.
 * {@code SnapshotStreams} drives each {@code SnapshotWriter} and {@code SnapshotReader}. {@code CheckedFile} verifies a file.
 *
 * <p>The {@code Flux} of {@code StateMachine.snapshot} runs on {@code reactor-raft-blocking} threads, never on {@code raft-snapshots}. If
 * the store rejects a snapshot, it subscribes to the {@code Flux} and cancels, so that the state machine can release what it has captured.
 *
 * <p><b>At startup,</b> every file header is read. A file from another cluster or data directory, or with a newer format, fails the start
 * before anything is changed. A group's current snapshot is the one that the log references. The store deletes temporary files, other
 * snapshots at the same or a higher index, and all older snapshots except the newest. A file whose header is damaged or does not match its
 * name is kept, with a warning. Before the state is loaded, the current snapshot is verified completely against its record in the log.
 *
 * <p><b>Writing a snapshot</b> must leave the log's reserve of disk space free ({@code SnapshotConfig.reserveBytes}).
 * The reserve is not enforced if the log is already out of space. The file is fsynced after every 4 MiB.
 *
 * <p><b>One store may serve many groups.</b> It reads or writes up to 16 snapshots concurrently, and queues the others.
 * A write that makes no progress for 30 s fails. A read or write that stalls for a second stops counting towards the 16
 * until it continues.
 *
 * <h2>The format</h2>
 *
 * <p>Numbers are little-endian. Messages are encoded with Protobuf, and are defined in {@code raft.proto}.
 * {@code server/docs/internals/formats.md} has the versions and the file names.
 *
 * <pre>
 *   head    0  4 bytes "RRSN"
 *           4  u32     CRC-32C of everything after this field in the head
 *           8  u32     bytes of the message, 64 MiB at most
 *          12  ...     SnapshotFileHead: format version, cluster, data id, key id, metadata
 *   frame   0  u32     bytes of the buffer, 64 MiB at most
 *           4  u32     CRC-32C of that length and of the bytes
 *           8  ...     one buffer as the state machine emitted it
 *   end     0  u32     0xFFFFFFFF
 *           4  u32     CRC-32C of all frames before, their heads included
 * </pre>
 *
 * <p>The frames follow the file header ({@code head}) and each other without padding, and nothing follows the
 * {@code end} marker. The header is written before the content is known, so its metadata has neither size nor checksum.
 * These values are in the log's SNAPSHOT_MARK record: {@code size_bytes} is the size of everything after the header,
 * and {@code crc32c} is the checksum from the {@code end} marker. A received snapshot keeps the sender's frames, and
 * must have the same size and checksum. {@code key_id} is empty in version 1.
 *
 * <p><b>The buffers of a snapshot are stored in this order.</b> The first {@code session_bytes} bytes contain the
 * sessions, and the record of which commands took effect ({@code CommandEffects}, see
 * the engine's package {@code stream}). That record is optional, and does not affect the format version. If the
 * group has additional state machines (parts), each of their buffers follows as a {@code PartPiece}, and a piece
 * without data ends them. The buffers of the application's main state machine come last.
 */
@NullMarked
package io.reactorraft.wal.internal.snapshots;

import org.jspecify.annotations.NullMarked;
