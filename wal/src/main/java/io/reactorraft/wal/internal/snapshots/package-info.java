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
 */
@NullMarked
package io.reactorraft.wal.internal.snapshots;

import org.jspecify.annotations.NullMarked;
