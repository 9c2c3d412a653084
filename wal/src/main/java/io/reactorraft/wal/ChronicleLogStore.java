package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.groups.DeletedGroups;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import io.reactorraft.wal.internal.groups.HolderWatch;
import io.reactorraft.wal.internal.groups.Holding;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * A Raft log on memory-mapped Chronicle queues. Each data directory has one log, which all groups of the node share.
 *
 * <p>A store can be opened only once. To reopen the directory after a close or a failure, create a new store.
 *
 * <p><b>Threads.</b> The store has two daemon threads. {@code raft-wal-NODE} writes, fsyncs, and signals completed writes.
 * {@code raft-wal-read-NODE} reads entries that are no longer cached, and emits them. Subscribers must not block either thread.
 *
 * <p><b>Errors.</b> See {@link LogStore}. {@link #open} rejects an unusable directory with a
 * {@link io.reactorraft.spi.StartRefusedException}. {@link WalConfig#segmentBytes} limits the size of an entry, and
 * {@link WalConfig#maxQueuedWrites} limits the pending writes.
 *
 * <p><b>Full disk.</b> The disk counts as full if it has no space for another segment file. The last quarter of the current segment is then
 * reserved for writes other than the application's commands, such as votes and the records of finished snapshots.
 */
public final class ChronicleLogStore implements LogStore {
    private final WalConfig config;
    private final LogBudget budget;
    private final Disk disk;
    private final HolderWatch watch;
    private final AtomicInteger waitingDeletions = new AtomicInteger();
    private final boolean isTemporary;
    private volatile RaftMetrics metrics = RaftMetrics.NONE;
    private volatile LongSupplier leftFree = () -> 0;
    private volatile @Nullable OpenLog log;
    private boolean closed;

    /**
     * Creates a log store with {@link WalConfig#defaults}, which does nothing until it is opened. Used by {@link java.util.ServiceLoader}.
     */
    public ChronicleLogStore() {
        this(WalConfig.defaults());
    }

    /** Creates a log store with custom settings, which does nothing until it is opened. */
    public ChronicleLogStore(WalConfig config) {
        this(config, Disk.REAL);
    }

    /**
     * Creates a log store with custom limits on the disk space and cache memory that its groups share. It does nothing until it is opened.
     *
     * @throws IllegalArgumentException if {@link LogBudget#diskBytes} is smaller than eight segments
     */
    public ChronicleLogStore(WalConfig config, LogBudget budget) {
        this(config, budget, Disk.REAL, false, System::nanoTime);
    }

    ChronicleLogStore(WalConfig config, Disk disk) {
        this(config, LogBudget.of(config), disk, false, System::nanoTime);
    }

    ChronicleLogStore(WalConfig config, LogBudget budget, Disk disk, boolean isTemporary, LongSupplier nanoTime) {
        budget.check(config);
        this.config = config;
        this.budget = budget;
        this.watch = new HolderWatch(config.segmentBytes(), nanoTime);
        this.disk = disk;
        this.isTemporary = isTemporary;
    }

    @Override
    public LogStore temporary() {
        return new ChronicleLogStore(config.withSyncEntries(false), budget, disk, false, System::nanoTime);
    }

    @Override
    public LogStore temporary(long largestEntryBytes) {
        return new ChronicleLogStore(config.temporary(largestEntryBytes), budget, disk, true, System::nanoTime);
    }

    @Override
    public boolean isTemporary() {
        return isTemporary;
    }

    @Override
    public void measure(RaftMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void leaveFree(LongSupplier bytes) {
        this.leftFree = bytes;
    }

    @Override
    public Mono<Owner> open(Path directory, String clusterId, String nodeId) {
        return open(directory, clusterId, nodeId, owner -> Mono.empty());
    }

    @Override
    public Mono<Owner> open(Path directory, String clusterId, String nodeId, Function<Owner, Mono<Void>> check) {
        return Mono.defer(() -> begin(directory, clusterId, nodeId, check));
    }

    private synchronized Mono<Owner> begin(
            Path directory, String clusterId, String nodeId, Function<Owner, Mono<Void>> check) {
        OpenLog current = log;
        Owner owner = new Owner(clusterId, nodeId, ByteString.EMPTY);
        if (closed) {
            return Mono.error(new IllegalStateException("this store is closed; make another for " + directory));
        }
        if (current != null) {
            return current.opened(owner, directory).delayUntil(check);
        }
        SegmentSpace room =
                isTemporary ? SegmentSpace.temporary(config) : SegmentSpace.durable(config, () -> leftFree.getAsLong());
        current = new OpenLog(owner, directory, new LogOpening.Sizes(config, budget, room), disk, metrics, watch);
        log = current; // set first, because the check reads this log store
        current.begin(check);
        return current.opened(owner, directory);
    }

    @Override
    public Set<String> groups() {
        return log().groups().numbered().stream().map(GroupLog::groupId).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public HardState hardState(String groupId) {
        GroupLog group = log().groups().find(groupId);
        return group == null ? HardState.getDefaultInstance() : group.view().hardState();
    }

    @Override
    public SnapshotMetadata snapshotMark(String groupId) {
        GroupLog group = log().groups().find(groupId);
        return group == null
                ? SnapshotMetadata.getDefaultInstance()
                : group.view().mark();
    }

    @Override
    public LogView view(String groupId) {
        GroupLogs groups = log().groups();
        if (groups.find(groupId) == null && groups.deleted().contains(groupId)) {
            throw new StartRefusedException(StartRefusedException.Kind.WIPED, DeletedGroups.refusal(groupId));
        }
        return groups.get(groupId).view();
    }

    @Override
    public boolean isSynced() {
        return config.syncEntries();
    }

    @Override
    public boolean isFull() {
        return full() != null;
    }

    @Override
    public String whyFull() {
        String why = full();
        return why == null || SystemErrors.isLackOfRoom(why) ? "" : why;
    }

    @Override
    public long heldBytes(String groupId) {
        return holding(groupId).heldBytes();
    }

    @Override
    public long indexToCompact(String groupId) {
        Holding holding = holding(groupId);
        return holding.dueIndexIfFull() > 0 && isFull() ? holding.dueIndexIfFull() : holding.dueIndex();
    }

    @Override
    public Kept kept(String groupId) {
        Holding holding = holding(groupId);
        return new Kept(holding.keptBytes(), budget.diskBytes(), holding.fillsMemory());
    }

    @Override
    public Disposable keepForMember(String groupId) {
        return watch.excuse(groupId);
    }

    private Holding holding(String groupId) {
        GroupLog group = log().groups().find(groupId);
        return group == null ? Holding.NOTHING : group.holding();
    }

    @Override
    public Disposable attach(String groupId) {
        return watch.attach(groupId);
    }

    @Override
    public List<Holder> holders() {
        return watch.holders(log().groups().numbered());
    }

    /** Returns the size limit for one entry: a quarter of {@link WalConfig#segmentBytes}, minus 84 bytes. */
    @Override
    public long maxEntryBytes() {
        return config.maxPayloadBytes();
    }

    @Override
    public Mono<Void> append(String groupId, HardState hardState, List<Entry> entries) {
        return submit(groupId, group -> new Append(group, hardState, entries));
    }

    @Override
    public Mono<Void> mark(String groupId, SnapshotMetadata snapshot) {
        return submit(groupId, group -> new Mark(group, snapshot));
    }

    @Override
    public void evict(String groupId, long upTo) {
        GroupLog group = log().groups().find(groupId);
        if (group != null) {
            group.view().evict(upTo);
        }
    }

    @Override
    public Mono<Void> compact(String groupId, long upTo) {
        return submit(groupId, group -> (Work.Slow) writer -> writer.compact(group, upTo));
    }

    @Override
    public Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes) {
        return Mono.defer(() -> log().reader().read(log().groups().get(groupId), from, to, maxBytes));
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return withoutNode(groupId, groups -> new Deletion(groups, groupId));
    }

    @Override
    public Mono<Void> rejoin(String groupId) {
        return withoutNode(groupId, groups -> new Deletion.Rejoin(groups, groupId));
    }

    @Override
    public ByteString rejoinedAs(String groupId) {
        GroupLog group = log().groups().find(groupId);
        return group == null ? ByteString.EMPTY : group.dataId();
    }

    private Mono<Void> withoutNode(String groupId, Function<GroupLogs, Work.Write> write) {
        return change(groups -> {
            if (watch.hasNode(groupId)) {
                throw new IllegalStateException("group " + groupId + " has a running node: stop the node first");
            }
            return write.apply(groups);
        });
    }

    @Override
    public Mono<Void> reuse(String groupId) {
        return change(groups -> new Deletion.Reuse(groups, groupId));
    }

    /** Submits a write without creating its group, so that it also works for a deleted group or at the limit on groups. */
    private Mono<Void> change(Function<GroupLogs, Work.Write> write) {
        return Mono.defer(() -> log().thread().submit(new Work(waitingDeletions, write.apply(log().groups()))))
                .cache();
    }

    @Override
    public Mono<Void> close() {
        return Mono.defer(this::end);
    }

    private synchronized Mono<Void> end() {
        closed = true;
        OpenLog current = log;
        return current == null ? Mono.empty() : current.close();
    }

    boolean isSettled() {
        WalWriter writer = log().thread().writer();
        return writer != null && writer.isSettled();
    }

    private @Nullable String full() {
        WalWriter writer = log().thread().writer();
        return writer == null ? null : writer.full();
    }

    private Mono<Void> submit(String groupId, Function<GroupLog, Work.Write> write) {
        return Mono.defer(() -> {
                    OpenLog current = log();
                    GroupLog group = current.groups().get(groupId);
                    return current.thread().submit(new Work(group.waiting(), write.apply(group)));
                })
                .cache();
    }

    private OpenLog log() {
        OpenLog current = log;
        if (current == null) {
            throw new IllegalStateException("the log is not open: call open() first");
        }
        return current;
    }
}
