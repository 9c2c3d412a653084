package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.groups.GroupLog;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The log on memory-mapped Chronicle queues: one log a directory, for all groups of a node.
 *
 * <p>A store is opened once: to open the directory again, after closing or a failure, make another.
 *
 * <p><b>Threads.</b> Two of its own, both daemons: {@code raft-wal-NODE} writes and syncs, and signals what became durable;
 * {@code raft-wal-read-NODE} reads what is no longer in memory, and signals that. Neither may be held up by a subscriber.
 *
 * <p><b>Errors.</b> As {@link LogStore} says; refusals of {@link #open} are {@link
 * io.reactorraft.spi.StartRefusedException}s. An entry beyond the limit of {@link WalConfig#segmentBytes} is impossible,
 * and the limit of writes is {@link WalConfig#maxQueuedWrites}.
 *
 * <p><b>A full disk</b> is one that has no room for another segment. The last quarter of the one before it is kept for what
 * is no entry.
 */
public final class ChronicleLogStore implements LogStore {
    private final WalConfig config;
    private final Disk disk;
    private final boolean isTemporary;
    private volatile RaftMetrics metrics = RaftMetrics.NONE;
    private volatile @Nullable OpenLog log;
    private boolean closed;

    /** A store with {@link WalConfig#defaults}, as {@link java.util.ServiceLoader} makes it; inert until opened. */
    public ChronicleLogStore() {
        this(WalConfig.defaults());
    }

    /** A store with sizes of one's own; inert until opened. */
    public ChronicleLogStore(WalConfig config) {
        this(config, Disk.REAL);
    }

    ChronicleLogStore(WalConfig config, Disk disk) {
        this(config, disk, false);
    }

    private ChronicleLogStore(WalConfig config, Disk disk, boolean isTemporary) {
        this.config = config;
        this.disk = disk;
        this.isTemporary = isTemporary;
    }

    @Override
    public LogStore temporary() {
        return new ChronicleLogStore(config.withSyncEntries(false), disk);
    }

    @Override
    public LogStore temporary(long largestEntryBytes) {
        return new ChronicleLogStore(config.temporary(largestEntryBytes), disk, true);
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
    public Mono<Owner> open(Path directory, String clusterId, String nodeId) {
        return Mono.defer(() -> begin(directory, clusterId, nodeId));
    }

    private synchronized Mono<Owner> begin(Path directory, String clusterId, String nodeId) {
        OpenLog current = log;
        Owner owner = new Owner(clusterId, nodeId, ByteString.EMPTY);
        if (closed) {
            return Mono.error(new IllegalStateException("this store is closed; make another for " + directory));
        }
        if (current == null) {
            SegmentRoom room = isTemporary ? SegmentRoom.temporary(config) : SegmentRoom.durable(config);
            current = new OpenLog(owner, directory, config, room, disk, metrics);
            log = current;
        }
        return current.opened(owner, directory);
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
        return log().groups().get(groupId).view();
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
        GroupLog group = log().groups().find(groupId);
        return group == null ? 0 : group.held();
    }

    /** A quarter of {@link WalConfig#segmentBytes}, less 84 bytes. */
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
        log().groups().get(groupId).view().evict(upTo);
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
    public Mono<Void> close() {
        return Mono.defer(this::end);
    }

    private synchronized Mono<Void> end() {
        closed = true;
        OpenLog current = log;
        return current == null ? Mono.empty() : current.close();
    }

    /** See {@link WalWriter#isSettled}. */
    boolean isSettled() {
        WalWriter writer = log().thread().writer();
        return writer != null && writer.isSettled();
    }

    /** See {@link WalWriter#full}. */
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
