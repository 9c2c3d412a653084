/**
 * Snapshot files: their format, how they are written and read, and which of them are kept.
 *
 * <p>Files are read and written on the thread {@code raft-snapshots}. Begin with {@code SnapshotShelf}, which hands out
 * a {@code SnapshotWriter} or a {@code SnapshotReader}. {@code CheckedFile} verifies a file.
 *
 * <p>The {@code Flux} of {@code StateMachine.snapshot} runs on {@code reactor-raft-blocking} threads, never on the
 * store's thread. If the store refuses a snapshot, it subscribes to the {@code Flux} and cancels, so that the state
 * machine can release what it has captured.
 *
 * <p><b>At a start</b> every head is read. A file of another cluster or data id, or of a newer format, is refused, and
 * nothing is changed. Then these files are deleted: temporary files, files that are as new as the mark of their group
 * and not named by it, and older ones except the newest. A file whose head is damaged or does not fit its name stays,
 * and the log names it. Before the state is loaded, the marked file is read to its end and compared with the mark.
 */
@NullMarked
package io.reactorraft.wal.internal.snapshots;

import org.jspecify.annotations.NullMarked;
