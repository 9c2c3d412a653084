/**
 * Applies committed entries in order, and answers the proposals and reads that wait for them. This package also halts
 * at a failed command, skips that command, restores snapshots, and commits the store of a {@code DiskStateMachine}.
 *
 * <p>Begin with {@code Applier}, whose states are named in {@code ApplierStage}.
 *
 * <p><b>Threads.</b> The loop hands the work to the apply thread.
 *
 * <h2>A command that fails</h2>
 *
 * <p><b>The state machine halts alone.</b> If {@code apply} throws anything but {@code Rejected}, the node cannot know
 * whether the entry or the process is to blame. Going on could make replicas differ. Stopping the node could stop all
 * members at the same entry, again after each restart. So only the state machine stops, and {@code RaftNode.skip}
 * continues on all replicas. The entry may have had half its effect. So each replica loads its last snapshot, or its
 * first state, and applies the log again without the entry ({@code Rebuild}). A member that had applied
 * the entry does the same. If that member's last snapshot contains the entry, the member halts, and must be replaced.
 * With a discovery the log does not outlast the member, so {@code HaltedState} rebuilds the state from before the entry
 * at once. That state can be saved, and the member stays halted.
 *
 * <h2>State on disk</h2>
 *
 * <p>At a start, {@code StoreStartCheck} compares the note in the store with the log.
 *
 * <ul>
 * <li>If the note is at or after the snapshot mark, the node goes on from the note.
 * <li>If the note is missing or older, and the mark is a full snapshot or there is no mark, the node empties the
 *     directory and fills a new store.
 * <li>If the note is missing or older, and the mark is thin, the node refuses to start.
 * <li>If the note is of another data directory or group, or is not in the log, the node refuses to start.
 * </ul>
 *
 * <p>The store commits only when the node tells it to. It would not be enough for the store to commit on its own and
 * report its last index, for two reasons. Sessions must keep the results that {@code apply} returned, and a restart
 * would lose the results of commands that are not replayed. And skipping a failed command must roll back its partial
 * changes, which a store cannot do once it has committed them.
 *
 * <p>A commit is due after 1 MiB of log. That limit is higher if the note is larger, and lower if
 * {@code snapshotLogBytes} is smaller. The node commits the store before it records a thin snapshot, so the store
 * always contains at least the state that a thin snapshot refers to. A thin snapshot is never sent to a follower.
 */
@NullMarked
package io.reactorraft.internal.apply;

import org.jspecify.annotations.NullMarked;
