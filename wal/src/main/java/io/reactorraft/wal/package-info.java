/**
 * The log on memory-mapped Chronicle queues, and snapshots in files. Programs use {@link io.reactorraft.wal.ChronicleLogStore}
 * and {@link io.reactorraft.wal.FileSnapshotStore}. Tools use {@link io.reactorraft.wal.LogInspection} and {@link
 * io.reactorraft.wal.SnapshotCheck}.
 *
 * <p>The hidden classes of this package are the log itself. They share its format, so they stay together:
 *
 * <ul>
 * <li>Opening and recovery: {@code OpenLog}, {@code LogOpening}, {@code Recovery}. {@code WalMark} and {@code RepairNote} tell a torn
 * write from damage.
 * <li>Writing, on the thread {@code raft-wal}: {@code WalThread}, {@code WalWriter}, {@code BatchEncoder}, {@code SegmentWriter}.
 * <li>Reading old entries, on the thread {@code raft-wal-read}: {@code LogReader}, {@code EntryReader}.
 * <li>The format: {@code LogDirectory}, {@code Segment…} and {@code Record…}.
 * </ul>
 *
 * <p>The packages below {@code internal} have the snapshot files, what is in memory of each group, the file system and the JVM.
 */
@NullMarked
package io.reactorraft.wal;

import org.jspecify.annotations.NullMarked;
