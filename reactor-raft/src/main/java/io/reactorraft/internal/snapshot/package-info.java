/**
 * Takes snapshots, compacts the log, and writes backups.
 *
 * <p>Begin with {@code SnapshotTaker}. {@code LogCompaction} deletes entries, and
 * {@code Backups} writes the state to a file. The design is in {@code server/docs/internals/storage.md}.
 *
 * <p><b>Threads.</b> The loop decides. The state is captured on the apply thread, and stored on the snapshot store's
 * thread.
 */
@NullMarked
package io.reactorraft.internal.snapshot;

import org.jspecify.annotations.NullMarked;
