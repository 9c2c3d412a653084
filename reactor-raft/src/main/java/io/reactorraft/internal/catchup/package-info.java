/**
 * Brings members up to date that lack entries, without endangering the member that helps.
 *
 * <p>Begin with {@code CatchUps}. On a leader, {@code LogRetention} keeps the entries that a member lacks, and a {@code OutgoingSnapshot} sends it a snapshot.
 * On the member, {@code SnapshotReceiver} stores that snapshot. The design is in {@code server/docs/internals/catch-up.md}.
 *
 * <p><b>Threads.</b> The loop decides. Snapshots travel on the threads of the transport and of the snapshot store.
 */
@NullMarked
package io.reactorraft.internal.catchup;

import org.jspecify.annotations.NullMarked;
