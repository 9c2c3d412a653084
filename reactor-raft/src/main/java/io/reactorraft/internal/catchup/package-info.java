/**
 * Brings members up to date that lack entries, without endangering the member that helps.
 *
 * <p>Begin with {@code CatchUps}. On a leader, {@code LogRetention} keeps the entries that a member lacks, and an
 * {@code OutgoingSnapshot} sends it a snapshot. On the member, {@code SnapshotReceiver} stores that snapshot. The
 * design is in {@code server/docs/internals/storage.md#catch-up}.
 *
 * <p><b>Threads.</b> The loop decides. Snapshots travel on the threads of the transport and of the snapshot store.
 *
 * <p>Here a <i>store</i> is the set of files of a {@code DiskStateMachine}. The <i>floor</i> is the disk space that
 * must stay free for the stores, and the <i>reserve</i> is the space that must stay free for the log. The package
 * {@code room} computes both, and limits the concurrent transfers. A node without a {@code RaftHost} counts as its own
 * host.
 *
 * <h2>Retaining entries</h2>
 *
 * <p>Retention for other members takes precedence over the disk budget of a shared log. It triggers neither additional
 * snapshots nor the alarm {@code LOG_HELD}, and it ends if the log runs out of space.
 *
 * <p><b>For an absent or slow member,</b> the leader retains all entries after the member's match index. A new leader
 * does not know that index yet, so it retains every entry that it has. The leader stops when one of these conditions is
 * true:
 *
 * <ul>
 * <li>A snapshot would be cheaper: the group's entries that the member is missing are larger than the store, or than
 *     the snapshot of any other kind of state machine.
 * <li>The retained log files are larger than the log's disk budget, and larger than all the host's stores together.
 * <li>The retained log files are larger than the log's disk budget, and use more than half of the space above the
 *     floor. If the disk is already below the floor, the files may use no more than the budget, and at most a third of
 *     the available space.
 * </ul>
 *
 * <p><b>For a member that is receiving a snapshot,</b> the leader retains entries from just before the snapshot is
 * taken until the member has caught up. With a store, only the floor limits the retained entries. Without one, the
 * limit is 256 MiB or twice the snapshot's size, whichever is larger. The member is treated as absent if it does not
 * respond for 30 s, or accepts no entry for 30 s after its restore.
 *
 * <p>The log's lookup index is kept in memory, so the leader also stops when that index uses a quarter of the heap. The
 * log never frees old files by moving retained entries into a newer file. Crash recovery would interpret such a
 * repeated old entry as a truncation of the log, and would discard the later entries.
 *
 * <h2>Sending</h2>
 *
 * <p>The leader sends its latest snapshot file if that contains the full state. Otherwise it commits the store, calls
 * {@code snapshot()}, and offers the result to the core. The core checks that the term is unchanged, that the follower
 * still needs a snapshot, and that the snapshot's configuration includes the follower. The transport's backpressure
 * then controls how fast the store is read. The leader does not record this snapshot in its log, and continues to take
 * its regular thin snapshots.
 *
 * <ul>
 * <li><b>The snapshot's {@code Flux} is subscribed to only once,</b> because a second subscription could mix data from
 *     two states. After a broken connection, the transport resumes from the chunks that it still has in memory. If
 *     those are not enough, the transfer restarts with a new snapshot.
 * <li><b>Every dropped or failed transfer must be reported to the core.</b> Otherwise the core never sends that
 *     follower another snapshot.
 * <li><b>The leader checks the free space four times a second,</b> on the disks of its log and its store. At the floor,
 *     it cancels a streamed snapshot, and later retries with a backoff of up to 64 election timeouts. The transfer of a
 *     file needs no extra space, so it continues, and the leader only stops retaining entries.
 * <li><b>A member with little free space must still be able to send its state to a member with a larger disk.</b> So a
 *     transfer may always use half of the floor, or half of the free space above the reserve if that is less. With a
 *     floor of 100 GiB, a transfer that starts with 120 GiB free is aborted at 70 GiB, and one that starts with 40 GiB
 *     is aborted at 20 GiB. After such an abort, the same threshold applies to all transfers for an hour, so that
 *     retries cannot keep halving the free space. No transfer of a store starts while less than twice the reserve is
 *     free.
 * </ul>
 *
 * <p>The store's read transaction stays open for the whole transfer of a streamed snapshot. During that time, SQLite's
 * WAL grows with every write, and RocksDB keeps overwritten values. If this growth has reduced the free space to the
 * floor, the next attempt first writes the snapshot to a file, provided that the file fits above the floor.
 *
 * <p>The flow-control window of a transfer grows with the transfer rate, up to 8 MiB, so that a link with high latency
 * is fully used. The windows of all transfers that a host receives total at most 32 MiB.
 *
 * <h2>Receiving</h2>
 *
 * <p><b>The receiver writes a file before it replaces its store.</b> If it restored directly from the stream, a crash
 * would leave it with a log and a vote but no state, and it could be the only surviving member that can be elected. The
 * file is deleted when the receiver later takes a thin snapshot.
 *
 * <p>A receiver with a store reserves space for the file and for the growth of the store. The size of a streamed
 * snapshot is only an estimate, so a host without another incoming transfer does not reject the snapshot for that size.
 * Instead, the receiver checks the free space while it writes. After an abort, it remembers how large the file became,
 * and uses that size for the next attempt and for the alarm {@code NO_ROOM_FOR_COPY}. This much must stay free:
 *
 * <ul>
 * <li>The reserve, if this is the only transfer and the host has no other store. Otherwise the transfer fails.
 * <li>Half of the floor, if this is the only transfer and the host has another store. Otherwise the transfer fails.
 * <li>The whole floor, if the snapshot arrives during another transfer. Otherwise the transfer waits.
 * </ul>
 *
 * <p>A member cannot compact its log during a restore. So it accepts only as many new entries as fit into the space
 * that is not reserved, and the leader resends the others later. During the restore, and for 30 s after it, the host's
 * shared log leaves the reserved space free, and half of the floor for the other groups' stores. At that limit the log
 * counts as full, which its groups survive. A store without space would fail instead.
 *
 * <p>A member that waits for its snapshot may have an entry that it does not know to be committed. It can neither apply
 * nor discard that entry. A shared log moves such entries to its end, so that it need not keep
 * everything that the other groups write after them.
 *
 * <p>A group receives one snapshot at a time. A new transfer aborts the earlier one only once that has stood still for
 * an election timeout. Otherwise a former leader that resumes after a pause would displace the current leader's
 * transfer.
 */
@NullMarked
package io.reactorraft.internal.catchup;

import org.jspecify.annotations.NullMarked;
