/**
 * What the groups of a host share when members catch up: the free disk space ({@code FreeSpaceLimits}), and the slots
 * for snapshot transfers ({@code SnapshotSlots}).
 *
 * <p>A host has two slots for sending snapshots and two for receiving them, and each transfer needs a slot. Snapshots
 * below 4 MiB have eight separate slots. A group that needs the receiving member for a majority is served first, and
 * may use one additional slot.
 *
 * <p>The sender acquires its slot before it takes the snapshot. The receiver keeps its slot until the restore has
 * finished, or has made no progress for 30 s. A receiver without a free slot rejects the transfer immediately. The
 * sender then releases the snapshot, the retained entries and its own slot. It keeps its position in the queue, and
 * retries within four election timeouts. Such a rejection is not counted as a failure.
 */
@NullMarked
package io.reactorraft.internal.room;

import org.jspecify.annotations.NullMarked;
