package io.reactorraft.internal.catchup;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.room.CachedMeasurement;
import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.room.SnapshotSlots;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.spi.SnapshotStore.Space;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What one node knows of the room on its disks, and of the size of its store. A temporary log has its own rules for a small disk, so nothing
 * is measured for it.
 *
 * <p><b>Threads.</b> Any.
 */
final class GroupDiskSpace {
    /** The time between two measurements of a disk of which a catch-up takes room. */
    static final Duration OFTEN = Duration.ofMillis(250);

    /** The time between two measurements of a store and its disks otherwise. */
    static final Duration SELDOM = Duration.ofSeconds(30);

    private final NodeContext node;
    private final FreeSpaceLimits host;
    private final boolean hasStore;
    private final boolean isTemporary;
    private final Path folder;
    private final CachedMeasurement<Long> storeSize = new CachedMeasurement<>();
    private final CachedMeasurement<Space> storeDisk = new CachedMeasurement<>();
    private volatile double leastFileBytesPerByte;
    private List<Alarm> alarms = List.of();
    private boolean hadCopies;
    private boolean hasEnded;

    GroupDiskSpace(NodeContext node, boolean hasStore) {
        HostShare share = node.share();
        this.node = node;
        this.host = share == null ? new FreeSpaceLimits() : share.room();
        this.hasStore = hasStore;
        this.isTemporary = node.services().log().isTemporary();
        this.folder = new StoreFolder(node.settings().dataDir(), node.groupId()).path();
    }

    FreeSpaceLimits host() {
        return host;
    }

    boolean hasStore() {
        return hasStore;
    }

    /** Once a tick. A held log takes room on the disk of the data directory, and a copy on that of the store, too. */
    void tick(boolean holdsLog, boolean copies, long nowNanos) {
        if (holdsLog || copies || hasStore) {
            Duration pause = holdsLog || copies ? OFTEN : SELDOM;
            host.dataDisk().isAsOf(nowNanos - pause.toNanos(), nowNanos, this::measureDataDisk);
        }
        if (hasStore) {
            storeDisk.isAsOf(nowNanos - (copies ? OFTEN : SELDOM).toNanos(), nowNanos, this::measureStoreDisk);
            if (hadCopies && !copies) { // a restore may have replaced the store
                storeSize.renew(nowNanos, this::measureStore).subscribe();
            }
            hadCopies = copies;
            knowsStoreAsOf(nowNanos - SELDOM.toNanos(), nowNanos);
        }
    }

    /** Whether the store was measured at this time or later. Otherwise a measurement begins. */
    boolean knowsStoreAsOf(long nanos, long nowNanos) {
        return !hasStore || storeSize.isAsOf(nanos, nowNanos, this::measureStore);
    }

    /** The same for the disk of the log. */
    boolean knowsDataDiskAsOf(long nanos, long nowNanos) {
        return host.dataDisk().isAsOf(nanos, nowNanos, this::measureDataDisk);
    }

    /** The same for the store and both disks. */
    boolean knowsAllAsOf(long nanos, long nowNanos) {
        boolean knowsData = knowsDataDiskAsOf(nanos, nowNanos);
        boolean knowsStoreDisk = storeDisk.isAsOf(nanos, nowNanos, this::measureStoreDisk);
        return knowsStoreAsOf(nanos, nowNanos) && knowsData && knowsStoreDisk;
    }

    /** Completes once the store and both disks are measured again. */
    Mono<Void> measureAll() {
        long now = node.nanoTime();
        return Mono.when(
                host.dataDisk().renew(now, this::measureDataDisk),
                storeDisk.renew(now, this::measureStoreDisk),
                storeSize.renew(now, this::measureStore));
    }

    private Mono<Space> measureDataDisk() {
        return isTemporary
                ? Mono.empty()
                : node.services().snapshots().space(node.settings().dataDir());
    }

    private Mono<Space> measureStoreDisk() {
        return hasStore && !isTemporary ? node.services().snapshots().space(folder) : Mono.empty();
    }

    private Mono<Long> measureStore() {
        return hasStore ? node.services().snapshots().sizeOf(folder).doOnNext(this::tellHost) : Mono.empty();
    }

    private synchronized void tellHost(long bytes) {
        host.storeHas(this, hasEnded ? 0 : bytes);
    }

    /** The size of the store's files, or 0 if that is not known. */
    long storeBytes() {
        return Objects.requireNonNullElse(storeSize.latest(), 0L);
    }

    /** The disk of the log and the snapshots. Null if nothing is known of it. */
    @Nullable
    Space dataDisk() {
        return host.dataDisk().latest();
    }

    /** The disk of the store, which may be the {@link #dataDisk}. */
    @Nullable
    Space storeDisk() {
        Space data = dataDisk();
        Space own = storeDisk.latest();
        return own == null || (data != null && data.disk().equals(own.disk())) ? data : own;
    }

    /** Each known disk, once. */
    List<Space> disks() {
        Space data = dataDisk();
        Space own = storeDisk.latest();
        boolean isApart = own != null && (data == null || !data.disk().equals(own.disk()));
        return Stream.concat(Stream.ofNullable(data), Stream.ofNullable(isApart ? own : null))
                .toList();
    }

    /** Names a folder on this disk, for a message. */
    Path folderOn(Space disk) {
        Space data = dataDisk();
        return data != null && data.disk().equals(disk.disk()) ? node.settings().dataDir() : folder;
    }

    /**
     * Any member may need a copy one day, and then keeps its file beside the store.
     *
     * @param fileBytes of the snapshot that this node keeps now, which would make room
     */
    synchronized List<Alarm> alarms(long fileBytes, long nowNanos) {
        Space data = dataDisk();
        long needed = fileBytesOf(storeBytes());
        if (data == null || needed == 0 || host.hasBookings() || host.hasLingeringFiles(nowNanos)) {
            return alarms;
        }
        long floor = host.floor(data);
        long free = data.freeBytes() + fileBytes;
        long margin = alarms.isEmpty() ? 0 : floor / 10; // the free room changes with each compaction of a store
        alarms = free - floor - margin >= needed
                ? List.of()
                : List.of(new Alarm(
                        Alarm.Kind.NO_ROOM_FOR_COPY,
                        "has too little room to receive a copy of its store, which it needs if it falls far behind: the"
                                + " copy takes about " + size(needed) + ", the disk of " + folderOn(data) + " has "
                                + size(free) + " free, and " + size(floor + margin)
                                + " should stay free. Enlarge the disk, or move a group to another host"));
        return alarms;
    }

    /** The snapshot of a store of this size was aborted, and takes more than so many bytes. */
    void learnLeastFileSize(long fileBytes, long storeBytes) {
        if (storeBytes >= SnapshotSlots.SMALL_BYTES) {
            leastFileBytesPerByte = Math.max(leastFileBytesPerByte, (double) fileBytes / storeBytes);
        }
    }

    /** A guess of what the snapshot of a store of this size takes: as much as the store, unless an aborted one has shown more. */
    long fileBytesOf(long storeBytes) {
        return Math.max(storeBytes, leastFileBytesOf(storeBytes));
    }

    long leastFileBytesOf(long storeBytes) {
        return (long) (storeBytes * leastFileBytesPerByte);
    }

    /** A number of bytes, for a message. */
    static String size(long bytes) {
        return bytes < 1 << 20 ? Math.max(0, bytes) + " bytes" : (bytes >> 20) + " MiB";
    }

    synchronized void end() {
        hasEnded = true;
        tellHost(0);
    }
}
