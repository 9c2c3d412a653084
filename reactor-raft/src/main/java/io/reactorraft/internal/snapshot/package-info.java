/**
 * Takes snapshots, compacts the log before them, and sends and receives them. Writes backups.
 *
 * <p><b>Threads.</b> The loop decides. The state is captured on the apply thread, and stored on the snapshot store's thread.
 *
 * <p><b>Shows.</b> {@code SnapshotTaker}, {@code SnapshotTransfers} and {@code Backups}.
 */
@NullMarked
package io.reactorraft.internal.snapshot;

import org.jspecify.annotations.NullMarked;
