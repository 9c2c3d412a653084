package io.reactorraft.internal.catchup;

import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.room.SnapshotSlots;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.SnapshotStore.Space;
import io.reactorraft.spi.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Sinks;

/**
 * A snapshot on its way into this node, from its first byte to the end of its restore. It has a place of the host. For a store it has also
 * booked room for the file, and for the growth of the store: the file and the new store lie side by side until the restore has ended.
 *
 * <p><b>Threads.</b> Under the lock of {@link SnapshotReceiver}, but for the final fields and {@link #received}.
 */
final class IncomingSnapshot {
    /** A snapshot that nobody installs for so long, or whose restore stands still, leaves its place to others. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final AtomicLong receivedBytes = new AtomicLong();

    /** Fails when the room runs out, or another snapshot takes the place of this one. */
    final Sinks.Empty<Void> aborted = Sinks.empty();

    private final GroupDiskSpace room;
    private final FreeSpaceLimits host;
    private final SnapshotSlots.Ticket place;
    private final long index;
    private final long fileBytes;
    private final long storeBytes;
    private final boolean isStream;
    private final PhaseMeter meter;
    private boolean isReleased;
    private boolean isBooked;
    private boolean isSaved;
    private boolean isRestoring;
    private long restoredBytes;
    private @Nullable Space measured;
    private long entryBytes; // that were taken since that measurement
    private volatile long movedNanos;

    IncomingSnapshot(
            String memberId, GroupDiskSpace room, SnapshotSlots.Ticket place, SnapshotMetadata sent, long nowNanos) {
        this.room = room;
        this.host = room.host();
        this.place = place;
        this.index = sent.getIndex();
        this.isStream = sent.getSizeBytes() == 0;
        this.fileBytes = isStream ? room.fileBytesOf(sent.getStoreBytes()) : sent.getSizeBytes();
        this.storeBytes = sent.getStoreBytes() > 0 ? sent.getStoreBytes() : fileBytes;
        this.meter = new PhaseMeter(memberId, CatchUp.Phase.RECEIVING, 0, nowNanos);
        this.movedNanos = nowNanos;
    }

    void received(int bytes, long nowNanos) {
        receivedBytes.addAndGet(bytes);
        movedNanos = nowNanos;
    }

    /**
     * Whether this snapshot keeps its place when the other one comes. A snapshot does not tell its sender's term, and a former leader may
     * offer a higher index than the current one. But a former leader soon abandons its transfer, which then stands still.
     */
    boolean outranks(SnapshotMetadata other, Duration patience, long nowNanos) {
        return (!isSaved || other.getIndex() < index) && nowNanos - movedNanos < patience.toNanos();
    }

    /** Books the room, or throws. */
    void book(long nowNanos) {
        if (isReleased) {
            return;
        }
        isBooked = true;
        renewBooking();
        RuntimeException shortage = shortage();
        if (shortage != null) {
            release();
            throw host.hasLingeringFiles(nowNanos) ? busy() : shortage;
        }
    }

    private void renewBooking() {
        Space data = room.dataDisk();
        Space store = room.storeDisk();
        long received = receivedBytes.get();
        long growth = isRestoring
                ? (long) (storeBytes * (1 - (double) restoredBytes / Math.max(1, received)))
                : storeBytes - room.storeBytes();
        Map<Object, Long> byDisk = new HashMap<>();
        if (data != null && store != null) {
            byDisk.put(data.disk(), restOfFile());
            byDisk.merge(store.disk(), Math.max(0, growth), Long::sum);
        }
        host.book(this, byDisk);
    }

    private long restOfFile() {
        return isSaved ? 0 : Math.max(0, fileBytes - receivedBytes.get());
    }

    /**
     * A later snapshot leaves the floor free, or waits for the first. The first may take half of the floor, since the member has no other
     * way back, and all but the log's reserve if no other store is in danger. Nor is it refused on a mere guess of its file's size.
     */
    private @Nullable RuntimeException shortage() {
        boolean isFirst = host.isFirstBooking(this);
        Space data = room.dataDisk();
        for (Space disk : room.disks()) {
            long kept = host.floor(disk);
            long booked = host.booked(disk);
            if (isFirst) {
                kept = keptByTheFirst(disk);
                if (isStream && data != null && data.disk().equals(disk.disk())) {
                    booked += Math.max(0, room.leastFileBytesOf(storeBytes) - receivedBytes.get()) - restOfFile();
                }
            }
            if (disk.freeBytes() - booked < kept) {
                return isFirst ? noRoom(disk, booked, kept) : busy();
            }
        }
        return null;
    }

    private long keptByTheFirst(Space disk) {
        return Math.max(disk.reserveBytes(), host.hasStoresBeside(room) ? host.floor(disk) / 2 : 0);
    }

    private RuntimeException noRoom(Space disk, long booked, long kept) {
        return new IllegalStateException("there is no room for a copy of the store: the disk of " + room.folderOn(disk)
                + " has " + GroupDiskSpace.size(disk.freeBytes()) + " free, files and stores need "
                + GroupDiskSpace.size(booked)
                + " more, and " + GroupDiskSpace.size(kept) + " must stay free. Free some room, or enlarge the disk");
    }

    private static RuntimeException busy() {
        return new Transport.BusyException("other snapshots take the room on its disk just now");
    }

    /** The leader sends all that it has held, and none of it can be compacted before the restore has ended. */
    boolean takeRoomForEntries(long bytes) {
        Space data = room.dataDisk();
        if (!isSaved || !isBooked || data == null) {
            return true;
        }
        entryBytes = data.equals(measured) ? entryBytes : 0;
        measured = data;
        boolean fits = entryBytes + bytes <= data.freeBytes() - host.booked(data) - keptByTheFirst(data);
        entryBytes += fits ? bytes : 0;
        return fits;
    }

    boolean isRestoring() {
        return isRestoring;
    }

    void saved(long nowNanos) {
        isSaved = true;
        if (isBooked) {
            renewBooking();
        }
        movedNanos = nowNanos;
    }

    /**
     * Once a tick. Answers whether the snapshot is still on its way.
     *
     * @param installed the index of the snapshot that has last replaced the log
     * @param loadedBytes how much of its snapshot the state machine has read
     */
    boolean tick(long installed, long applied, long loadedBytes, long nowNanos) {
        if (isSaved && installed >= index && (!isRestoring || loadedBytes != restoredBytes)) {
            isRestoring = true;
            restoredBytes = loadedBytes;
            movedNanos = nowNanos;
        }
        if (isBooked) {
            renewBooking();
        }
        if (isBooked && isSaved) {
            host.fileLingers(nowNanos + PATIENCE.toNanos());
        }
        Space data = room.dataDisk();
        if (isRestoring && data != null) {
            long forStores = host.hasStoresBeside(room) ? (host.floor(data) - data.reserveBytes()) / 2 : 0;
            host.restoreHoldsLog(forStores, nowNanos + PATIENCE.toNanos());
        }
        boolean standsStill = isSaved && nowNanos - movedNanos > PATIENCE.toNanos();
        if (standsStill) {
            place.release(); // a restore cannot be aborted, so its booking stays
        }
        return !isSaved || (applied < index && (isRestoring || !standsStill));
    }

    /**
     * Why the file must not grow any more, or null if it may. The file of a compressed store is larger than what was booked, and the next
     * attempt books more than this one has written.
     */
    @Nullable
    RuntimeException abortIfShort() {
        RuntimeException shortage = isBooked && !isSaved ? shortage() : null;
        if (shortage != null && isStream) {
            room.learnLeastFileSize(receivedBytes.get() / 10 * 11, storeBytes);
        }
        return shortage;
    }

    /** Gives the place and the booking back. Idempotent. */
    void release() {
        isReleased = true;
        isBooked = false;
        place.release();
        host.book(this, Map.of());
    }

    CatchUp show(long nowNanos) {
        long received = receivedBytes.get();
        return isRestoring
                ? meter.show(CatchUp.Phase.RESTORING, restoredBytes, restoredBytes, received, nowNanos)
                : meter.show(CatchUp.Phase.RECEIVING, received, received, fileBytes, nowNanos);
    }
}
