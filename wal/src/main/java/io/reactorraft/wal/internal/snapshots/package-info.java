/**
 * Snapshot files: their format, how they are written and read, and which of them are kept.
 *
 * <p>Everything runs on the thread {@code raft-snapshots}. {@code SnapshotShelf} is the way in, and hands out a {@code
 * SnapshotWriter} or a {@code SnapshotReader}. {@code CheckedFile} verifies a file.
 */
@NullMarked
package io.reactorraft.wal.internal.snapshots;

import org.jspecify.annotations.NullMarked;
