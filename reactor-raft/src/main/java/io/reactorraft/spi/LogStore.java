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
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * The durable log of every group on this node, with the HardState of each in the same order and under the same sync.
 *
 * <p><b>Threads.</b> {@link #hardState} and {@link #view} answer from memory and never block. Everything else may be
 * called from any thread, returns at once, does its work on the store's own thread, and signals there.
 *
 * <p><b>Subscriptions.</b> Nothing happens before one. Work is done in the order of the first subscriptions, and appends
 * complete in that order. A write is done once;
 * later subscribers get the same outcome.
 *
 * <p><b>Errors.</b> A write is refused, with nothing of it written and the store going on, by
 *
 * <ul>
 *   <li>an {@link IllegalArgumentException}: it asks for the impossible (a gap, an entry too large for any segment, a mark
 *       that goes back) and would be refused again;
 *   <li>an {@link IllegalStateException}: the store is not open, or more writes of this group wait than it takes, which is
 *       far more than a node has outstanding;
 *   <li>a {@link DiskFullException}: there is no room for now.
 * </ul>
 *
 * <p>Any other error of {@link #append} or {@link #mark} is final: what reached the disk is unknown, so the store refuses
 * every later write with the same error and the node that owns it ends. A sync that failed is never retried.
 *
 * <p><b>A full disk.</b> Entries are refused while there is still room set aside for the rest: appends without entries, or
 * with changes of the configuration alone, and marks go on, so that a node can vote, let others lead, take part in a change
 * and mark the snapshot after which a prefix can go. Reads are untouched. The store finds out by itself when there is room
 * again. An append is taken or refused as a whole, its HardState too: append that alone. A store may treat a lack of file handles
 * in the same way; the message of the exception names what is missing.
 */
public interface LogStore {

    /**
     * Where to report {@link Metric#LOG_SYNC_DURATION}, {@link Metric#LOG_READ_BACK_DURATION} and {@link
     * Metric#LOG_BYTES}, under the empty group id as a log is shared by all groups, and {@link Metric#LOG_CACHE_BYTES} of
     * each. Called before {@link #open}, if at all; a store may measure nothing.
     */
    default void measure(RaftMetrics metrics) {}

    /**
     * A store like this one for a directory that is never opened a second time, so that entries need no fsync. Called on a store from the
     * class path, which is not opened itself.
     */
    default LogStore temporary() {
        return this;
    }

    /** As {@link #temporary()}, with files that are as small as entries of this size allow. */
    default LogStore temporary(long largestEntryBytes) {
        return temporary();
    }

    /** Whether {@link #temporary(long)} made this store. A node keeps such a log short. From any thread, before {@link #open} too. */
    default boolean isTemporary() {
        return false;
    }

    /**
     * Recovers the log in {@code directory}, or makes a new one where there is none.
     *
     * <p>Fails, with one line that names the file and says what to do, where the directory belongs to another node or
     * cluster, is in use by a live process, cannot be written, or holds damage that is not a torn, never acknowledged
     * tail. Such an error is a {@link StartRefusedException}. Nothing on disk is changed by a refusal.
     *
     * @return who this directory belongs to, with the data id it was given when it was made
     */
    Mono<Owner> open(Path directory, String clusterId, String nodeId);

    /**
     * As {@link #open(Path, String, String)}, but the check can refuse the start by its error. The check may ask for {@link #snapshotMark}
     * and {@link #view}. A store that writes while it opens runs the check first, so that a refusal changes no file.
     */
    default Mono<Owner> open(Path directory, String clusterId, String nodeId, Function<Owner, Mono<Void>> check) {
        return open(directory, clusterId, nodeId).delayUntil(check);
    }

    /**
     * The groups that have data in the open log, or have {@linkplain #rejoin rejoined}. Memory only, from any thread. A store that cannot list
     * its groups names none.
     */
    default Set<String> groups() {
        return Set.of();
    }

    /** The last durable HardState of the group; the default instance where it never had one. Memory only. */
    HardState hardState(String groupId);

    /** The mark of the newest snapshot of the group; the default instance where there is none. Memory only. */
    SnapshotMetadata snapshotMark(String groupId);

    /**
     * What the core may know of the durable log: always from memory, see {@link LogView}. One view a group.
     *
     * @throws StartRefusedException if the group was {@linkplain #delete deleted}
     */
    LogView view(String groupId);

    /**
     * Whether entries are, or soon will be, refused by a {@link DiskFullException}: a node should take no proposals, hand
     * over leadership and not campaign until this is false again. Memory only, from any thread: cheap enough to ask every
     * tick. A store that knows no such state never says so.
     */
    default boolean isFull() {
        return false;
    }

    /** What the store lacks while it {@link #isFull}, with advice; empty: room on the disk. Memory only, from any thread. */
    default String whyFull() {
        return "";
    }

    /**
     * Bytes of full files that stay only because this group still needs something in them. A group that rarely writes may keep much of a
     * shared log. Memory only, from any thread.
     */
    default long heldBytes(String groupId) {
        return 0;
    }

    /**
     * The index up to which this group must {@link #compact} its log, so that a log of several groups stays within its budget; 0 if
     * nothing is due. The node takes a snapshot for that. Memory only, from any thread.
     */
    default long indexToCompact(String groupId) {
        return 0;
    }

    /** What the entries cost that this group has not let go of. Memory only, from any thread. */
    default Kept kept(String groupId) {
        return new Kept(0, 0, false);
    }

    /**
     * Says that the group keeps entries for a member that lacks them, until the result is disposed of. The node limits that itself, so
     * the group is none of the {@link #holders} meanwhile. Memory only, from any thread.
     */
    default Disposable keepForMember(String groupId) {
        return () -> {};
    }

    /** Says that the group has a node, until the result is disposed of. Memory only, from any thread, before {@link #open} too. */
    default Disposable attach(String groupId) {
        return () -> {};
    }

    /**
     * The groups that have long kept the log from shrinking, with the largest holder first. Memory only, from any thread: cheap enough for
     * each node to ask at every tick.
     */
    default List<Holder> holders() {
        return List.of();
    }

    /**
     * The size of the largest entry that the store can hold, as protobuf. A node refuses commands that would make a larger one. From
     * any thread, before {@link #open} too. A store without such a limit says {@link Long#MAX_VALUE}.
     */
    default long maxEntryBytes() {
        return Long.MAX_VALUE;
    }

    /** Whether entries are durable when an append completes. Else a loss of power may take some of them. From any thread. */
    default boolean isSynced() {
        return true;
    }

    /**
     * Makes entries and HardState durable together.
     *
     * <p>Signals a {@link DiskFullException}, or an {@link IllegalArgumentException} where the entries would leave a gap or
     * the commit index would run ahead of the log's end; in both cases nothing was written, and the store goes on. Any
     * other error is the end of the store.
     *
     * <p>Entries are contiguous among themselves. Where they begin at or before the last index they replace the log
     * from their first index on (a conflicting suffix is truncated). A HardState that changes nothing but the commit
     * index need not be synced, unless that passes a change of the configuration: members that it removed are gone for good,
     * and whoever forgets it waits for their votes. When the Mono completes the view already shows the entries.
     *
     * @param hardState the state to persist; the default instance: unchanged
     */
    Mono<Void> append(String groupId, HardState hardState, List<Entry> entries);

    /**
     * Makes the mark of a snapshot durable, whose own bytes are durable before this is called.
     *
     * <p>Where the log holds the snapshot's last entry, with its term, the log stays as it is: followers may need what
     * lies before, and {@link #compact} removes it. Else (§7) the snapshot was installed over a log that does not match:
     * all entries are gone, and the log begins after {@code snapshot.index}.
     */
    Mono<Void> mark(String groupId, SnapshotMetadata snapshot);

    /**
     * Reads entries {@code from} (inclusive) to {@code to} (exclusive), as many as fit into {@code maxBytes} of data
     * but at least one. Signals an {@link IndexOutOfBoundsException} where {@code from} was compacted.
     */
    Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes);

    /**
     * Says that entries up to {@code upTo} (inclusive) are applied, and that this node need not send them to a follower. A store need
     * not keep them in memory, but must still {@link #read} them. A later call may name a lower index. Memory only, from any thread.
     */
    default void evict(String groupId, long upTo) {}

    /**
     * Lets go of entries up to {@code upTo} (inclusive), in whole segments. Keeps what it must: everything after the
     * newest {@link #mark}, and what shares a segment with entries that some group still needs. A node asks for what lies
     * before the older of the two snapshots it keeps, less what slow followers may need.
     */
    Mono<Void> compact(String groupId, long upTo);

    /**
     * Deletes all that the log has of a group, durably. Call {@link SnapshotStore#delete} afterwards. A group that is not in the log is no
     * error.
     *
     * <p>The directory keeps its data id, so other members would take a new node of this group for the member that has voted and
     * acknowledged. The store therefore remembers the group's id, and refuses its {@link #view} and its writes until {@link #rejoin} or
     * {@link #reuse}. It forgets the data id that the group had from a rejoin.
     *
     * <p>Signals an {@link IllegalStateException} if a node of the group is {@linkplain #attach attached}, and an {@link
     * UnsupportedOperationException} if the store cannot delete a group.
     */
    default Mono<Void> delete(String groupId) {
        return Mono.error(new UnsupportedOperationException(getClass().getName() + " cannot delete a group"));
    }

    /**
     * Lets a new group have the id of a {@linkplain #delete deleted} group, durably. An id that was not deleted is no error.
     *
     * <p>Call this only after <b>every</b> member has deleted the group, in its log and in its snapshots. If the old group lives on anywhere,
     * it counts on votes and entries that this member has forgotten, and may lose acknowledged writes.
     */
    default Mono<Void> reuse(String groupId) {
        return Mono.empty();
    }

    /**
     * Gives a group without data a random {@linkplain #rejoinedAs data id of its own}, and allows its id again if it was {@linkplain #delete
     * deleted}. Both become durable together. From then on the group is one of the {@link #groups}. If the group has such a data id and
     * still no data, nothing changes: other members may know that id already.
     *
     * <p>Signals an {@link IllegalStateException} if the group has a HardState, an entry, a mark or an {@linkplain #attach attached} node, a
     * {@link DiskFullException} if there is no room, and an {@link UnsupportedOperationException} if the store cannot keep such an id.
     */
    default Mono<Void> rejoin(String groupId) {
        return Mono.error(new UnsupportedOperationException(getClass().getName() + " cannot let a group rejoin"));
    }

    /**
     * The data id that {@link #rejoin} gave the group; empty: the group has that of the {@link Owner}. A store that wraps another store must
     * pass this call on. Memory only, from any thread.
     */
    default ByteString rejoinedAs(String groupId) {
        return ByteString.EMPTY;
    }

    /** Syncs what is outstanding, closes files and gives up the directory. Idempotent. */
    Mono<Void> close();

    /**
     * The identity of the member that owns the directory.
     *
     * @param dataId 16 random bytes made with the directory: an emptied disk is another member
     */
    record Owner(String clusterId, String nodeId, ByteString dataId) {}

    /**
     * A group that keeps the log from shrinking.
     *
     * @param bytes of the full files that cannot go before this group lets go of them
     * @param hasNode whether a node of the group is {@linkplain #attach attached}
     */
    record Holder(String groupId, long bytes, boolean hasNode) {}

    /**
     * The cost of the entries that a group keeps.
     *
     * @param bytes of the full files from the oldest one that the group needs, with the entries of other groups in them
     * @param budgetBytes what the log may take if no member lacks entries
     * @param fillsMemory whether the log is so long that its index may take no more memory
     */
    record Kept(long bytes, long budgetBytes, boolean fillsMemory) {}
}
