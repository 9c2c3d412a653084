package io.reactorraft.spi;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * The durable log of every group on this node. Each group's HardState (term, vote and commit index) is written in order
 * with its entries, under the same fsync. A <em>mark</em> is a record in the log that confirms a snapshot.
 *
 * <p><b>Threads.</b> {@link #hardState}, {@link #snapshotMark}, {@link #view} and the methods described as <em>non-blocking</em> return
 * from memory, and the latter may be called from any thread. All other methods may be called from any thread, return immediately, and work
 * and signal on the store's own thread.
 *
 * <p><b>Subscriptions.</b> Nothing happens until a publisher is subscribed to. Operations run in the order of their
 * first subscriptions, and appends complete in that order. A write runs once, and later subscribers get the same
 * outcome.
 *
 * <p><b>Errors.</b> After these errors, nothing was written and the store remains usable:
 *
 * <ul>
 *   <li>{@link IllegalArgumentException}: the write is invalid, and a retry would fail too. Examples are a gap, an
 *       entry too large for any segment, and a mark older than the current mark.
 *   <li>{@link IllegalStateException}: the store is not open, or the group has too many queued writes. That limit is
 *       far above what a node has outstanding.
 *   <li>{@link DiskFullException}: the disk is currently full.
 * </ul>
 *
 * <p>Any other error from {@link #append} or {@link #mark} is fatal, because it is unknown what reached the disk. The
 * store fails every later write with the same error, and the node terminates. A failed fsync is never retried.
 *
 * <p><b>A full disk.</b> The store starts to reject entries while it still has reserved space. Marks, appends without
 * entries, and appends with only configuration changes continue to succeed. The node can therefore still vote, hand
 * over, take part in a membership change, and mark a snapshot to allow compaction. Reads are unaffected. The store
 * detects automatically when space is available again. An append is rejected as a whole, so append its HardState again
 * without the entries. A store may treat a shortage of file handles in the same way. The exception's message names the
 * missing resource.
 */
public interface LogStore {

    /**
     * Sets the receiver of the log store's optional metrics. If called, it is called before {@link #open}. Report
     * {@link Metric#LOG_CACHE_BYTES} per group. Report {@link Metric#LOG_SYNC_DURATION}, {@link Metric#LOG_READ_BACK_DURATION} and
     * {@link Metric#LOG_BYTES} under the empty group id, because all groups share the log.
     */
    default void measure(RaftMetrics metrics) {}

    /**
     * Sets how many bytes of its disk the log must leave free. The log asks before it grows, and counts as {@linkplain #isFull full} if too
     * little would remain. A {@code RaftHost} thus protects the files of state machines while a group restores a snapshot, and so keeps
     * the log from shrinking. The supplier does not block, and any thread may call it.
     */
    default void leaveFree(LongSupplier bytes) {}

    /**
     * Returns a similar log store for a directory that is never reopened, so that entries need no fsync. Called on the store that was
     * loaded from the class path, which itself is then never opened.
     */
    default LogStore temporary() {
        return this;
    }

    /** Like {@link #temporary()}, but uses the smallest files that can hold entries of this size. */
    default LogStore temporary(long largestEntryBytes) {
        return temporary();
    }

    /**
     * Returns whether {@link #temporary(long)} created this log store. A node keeps such a log short. May be called from any thread, even
     * before {@link #open}.
     */
    default boolean isTemporary() {
        return false;
    }

    /**
     * Recovers the log in {@code directory}, or creates a log if there is none.
     *
     * <p>Fails with a {@link StartRefusedException} if the directory belongs to another node or cluster, is in use by a
     * running process, is not writable, or is corrupt. A torn, unacknowledged write at the end does not count as
     * corruption. The one-line message names the file and the fix. A refused start changes nothing on disk.
     *
     * @return the directory's owner, with the random id that was assigned when the directory was created
     */
    Mono<Owner> open(Path directory, String clusterId, String nodeId);

    /**
     * Like {@link #open(Path, String, String)}, but an error from {@code check} fails the start. The check may call {@link #snapshotMark}
     * and {@link #view}. A log store that writes while opening must run the check first, so that a refused start changes no file.
     */
    default Mono<Owner> open(Path directory, String clusterId, String nodeId, Function<Owner, Mono<Void>> check) {
        return open(directory, clusterId, nodeId).delayUntil(check);
    }

    /**
     * Returns the groups that have data in the open log or have {@linkplain #rejoin rejoined}. A log store that cannot list its groups
     * returns an empty set. Non-blocking.
     */
    default Set<String> groups() {
        return Set.of();
    }

    /** Returns the group's last durable term, vote and commit index from memory, or the default instance if there is none. */
    HardState hardState(String groupId);

    /** Returns, from memory, the group's newest snapshot that {@link #mark} has recorded, or the default instance if there is none. */
    SnapshotMetadata snapshotMark(String groupId);

    /**
     * Returns the {@link LogView} through which the Raft core sees the durable log without I/O. Each group has one.
     *
     * @throws StartRefusedException if the group was {@linkplain #delete deleted}
     */
    LogView view(String groupId);

    /**
     * Returns whether entries are, or soon will be, rejected with a {@link DiskFullException}. While this is true, a node should accept no
     * proposals, hand over its leadership and not campaign. A log store that cannot detect a full disk returns false. Non-blocking, and
     * cheap enough to call on every tick.
     */
    default boolean isFull() {
        return false;
    }

    /**
     * Names the missing resource while the log {@link #isFull}, such as file handles, with advice for the operator. Empty means disk space.
     * Non-blocking.
     */
    default String whyFull() {
        return "";
    }

    /**
     * Returns the size of the full log files that are kept only because this group still needs data in them. A group that rarely writes may
     * retain a large part of a shared log. Non-blocking.
     */
    default long heldBytes(String groupId) {
        return 0;
    }

    /**
     * Returns the index up to which this group must {@link #compact} so that a log shared by several groups stays within its size limit, or
     * 0 if no compaction is needed. The node responds by taking a snapshot. Non-blocking.
     */
    default long indexToCompact(String groupId) {
        return 0;
    }

    /** Returns the resources used by the entries that this group has not compacted. Non-blocking. */
    default Kept kept(String groupId) {
        return new Kept(0, 0, false);
    }

    /**
     * Declares that the group is retaining entries for a lagging member, until the result is disposed of. The node limits this retention
     * itself, so the group is not reported in {@link #holders} meanwhile. Non-blocking.
     */
    default Disposable keepForMember(String groupId) {
        return () -> {};
    }

    /** Declares that the group has a node, until the result is disposed of. Non-blocking, and may precede opening. */
    default Disposable attach(String groupId) {
        return () -> {};
    }

    /**
     * Returns the groups that have prevented the log from shrinking for a long time, largest first. Non-blocking, and cheap enough for each
     * node to call on every tick.
     */
    default List<Holder> holders() {
        return List.of();
    }

    /**
     * Returns the maximum protobuf size of an entry, or {@link Long#MAX_VALUE} if there is no limit. A node rejects
     * commands that would exceed it. May be called from any thread, even before {@link #open}.
     */
    default long maxEntryBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns whether completed appends are durable. If not, a power loss may lose some of them. Thread-safe. */
    default boolean isSynced() {
        return true;
    }

    /**
     * Makes the entries and the HardState durable together. When the Mono completes, the view already shows the
     * entries.
     *
     * <p>Fails with a {@link DiskFullException}, or with an {@link IllegalArgumentException} if the entries would leave
     * a gap or the commit index would exceed the last index. In both cases, nothing was written and the store remains
     * usable. Any other error is fatal for the store.
     *
     * <p>The entries have consecutive indices. If they start at or before the last index, the log is truncated from
     * their first index. A HardState that changes only the commit index needs no fsync, unless it commits a
     * configuration change: a node that lost that commit would wait for the votes of members that were permanently
     * removed.
     *
     * @param hardState the state to persist, or the default instance to leave it unchanged
     */
    Mono<Void> append(String groupId, HardState hardState, List<Entry> entries);

    /**
     * Durably records in the log that a snapshot is complete. This record is the snapshot's <em>mark</em>. The snapshot's content must
     * already be durable.
     *
     * <p>If the log contains the snapshot's last entry with the same term, the entries are kept, because followers may
     * need them. {@link #compact} removes them later. Otherwise the snapshot was installed over a log that does not
     * match (Raft paper §7): all entries are discarded, and the log starts after {@code snapshot.index}.
     */
    Mono<Void> mark(String groupId, SnapshotMetadata snapshot);

    /**
     * Reads the entries from {@code from} (inclusive) to {@code to} (exclusive), limited to {@code maxBytes} of data
     * but at least one entry. Fails with an {@link IndexOutOfBoundsException} if {@code from} was compacted.
     */
    Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes);

    /**
     * Reports that the entries up to {@code upTo} (inclusive) are applied and need not be sent to a follower. The log store may drop them
     * from its cache, but must still be able to {@link #read} them. A later call may pass a lower index. Non-blocking.
     */
    default void evict(String groupId, long upTo) {}

    /**
     * Deletes the entries up to {@code upTo} (inclusive), in whole segments. Always keeps the entries after the newest snapshot that
     * {@link #mark} has recorded, and segments that any group still needs. A node keeps its two newest snapshots, and compacts up to the
     * older one, minus the entries that slow followers may need.
     */
    Mono<Void> compact(String groupId, long upTo);

    /**
     * Durably deletes all data of a group from the log. Call {@link SnapshotStore#delete} afterwards. Succeeds even if
     * the group is not in the log.
     *
     * <p>The directory keeps its data id, the random id that is part of a member's identity, so other members would mistake a new node of
     * this group for the member that voted and acknowledged entries earlier. The store therefore records the group's id, and rejects its
     * {@link #view} and its writes until {@link #rejoin} or {@link #reuse} is called. A data id from an earlier rejoin is discarded.
     *
     * <p>Fails with an {@link IllegalStateException} if a node of the group is {@linkplain #attach attached}, and with
     * an {@link UnsupportedOperationException} if the store cannot delete groups.
     */
    Mono<Void> delete(String groupId);

    /**
     * Durably allows a new group to use the id of a {@linkplain #delete deleted} group. Does nothing for other ids.
     *
     * <p>Call this only after <b>every</b> member has deleted the group's log and snapshots. If the old group still
     * runs anywhere, it relies on votes and entries that this member has deleted, and may lose acknowledged writes.
     */
    default Mono<Void> reuse(String groupId) {
        return Mono.empty();
    }

    /**
     * Assigns a random {@linkplain #rejoinedAs data id} to a group without data, and allows the group's id again if it was
     * {@linkplain #delete deleted}. The data id replaces the directory's id for this group, so that peers see a new member. Both changes
     * become durable atomically, and {@link #groups} then lists the group. Does nothing if the group already has such an id and still has
     * no data, because other members may know that id.
     *
     * <p>Fails with an {@link IllegalStateException} if the group has a HardState, an entry, a recorded snapshot or an {@linkplain #attach
     * attached} node, with a {@link DiskFullException} if the disk is full, and with an {@link UnsupportedOperationException} if the store
     * cannot keep a data id per group.
     */
    Mono<Void> rejoin(String groupId);

    /**
     * Returns the random id that {@link #rejoin} assigned to the group's data, or an empty value if the group uses the id of the
     * {@link Owner}. A log store that wraps another one must delegate this call. Non-blocking.
     */
    default ByteString rejoinedAs(String groupId) {
        return ByteString.EMPTY;
    }

    /** Syncs outstanding writes, closes the files and releases the directory. Idempotent. */
    Mono<Void> close();

    /**
     * The identity of the member that owns the directory.
     *
     * @param dataId 16 random bytes created with the directory, so that a wiped directory counts as a different member
     */
    record Owner(String clusterId, String nodeId, ByteString dataId) {}

    /**
     * A group that prevents the log from shrinking.
     *
     * @param bytes the size of the full log files that cannot be deleted until this group compacts
     * @param hasNode whether a node of the group is {@linkplain #attach attached}
     */
    record Holder(String groupId, long bytes, boolean hasNode) {}

    /**
     * The resources used by the entries that a group retains.
     *
     * @param bytes the size of all full files since the oldest that the group needs, including other groups' entries
     * @param budgetBytes the size that the log may reach when no member is lagging
     * @param fillsMemory whether the log is so long that its in-memory index has reached its limit
     */
    record Kept(long bytes, long budgetBytes, boolean fillsMemory) {}
}
