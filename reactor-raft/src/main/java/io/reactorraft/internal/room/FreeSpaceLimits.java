package io.reactorraft.internal.room;

import io.reactorraft.spi.SnapshotStore.Space;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The room that the groups of a host share for catch-ups. A node without a host has its own.
 *
 * <p>The <em>floor</em> of a disk is the free room that no catch-up may take: a tenth of the disk, and the reserve for the log. It is
 * there for the growth and the compactions of the stores, so a large disk with small stores has a lower floor.
 *
 * <p><b>Threads.</b> Any.
 */
public final class FreeSpaceLimits {
    /** The floor has at least so many bytes beside the reserve, unless that is more than a tenth of the disk. */
    static final long MIN_FLOOR_BYTES = 1L << 30;

    /** For so long after a catch-up has reached its limit, no other one gets a lower limit. */
    static final Duration LIMIT_LASTS = Duration.ofHours(1);

    private final CachedMeasurement<Space> dataDisk = new CachedMeasurement<>();
    private final SnapshotSlots outgoing = new SnapshotSlots();
    private final SnapshotSlots incoming = new SnapshotSlots();
    private final Map<Object, Long> stores = new HashMap<>();
    private final Map<Object, Map<Object, Long>> bookings = new LinkedHashMap<>();
    private final Map<Object, Limit> limits = new HashMap<>();
    private long storeBytes;
    private @Nullable Long filesUntilNanos;
    private @Nullable Long logHeldUntilNanos;
    private long keptFromLogBytes;

    /** The free bytes below which the catch-ups on one disk end, and how many catch-ups there are. */
    private static final class Limit {
        private final long bytes;
        private int catchUps;
        private @Nullable Long shortNanos;

        Limit(long bytes) {
            this.bytes = bytes;
        }
    }

    /** The disk of the log and the snapshots. */
    public CachedMeasurement<Space> dataDisk() {
        return dataDisk;
    }

    public SnapshotSlots outgoing() {
        return outgoing;
    }

    public SnapshotSlots incoming() {
        return incoming;
    }

    /** One node's store has this size now. 0 forgets the store. */
    public synchronized void storeHas(Object node, long bytes) {
        Long before = bytes == 0 ? stores.remove(node) : stores.put(node, bytes);
        storeBytes += bytes - (before == null ? 0 : before);
    }

    /** The size of all stores of the host. */
    public synchronized long storeBytes() {
        return storeBytes;
    }

    /** Whether the host has a store beside that of this node. */
    public synchronized boolean hasStoresBeside(Object node) {
        return stores.size() > (stores.containsKey(node) ? 1 : 0);
    }

    public synchronized long floor(Space space) {
        return Math.min(space.totalBytes() / 10, Math.max(MIN_FLOOR_BYTES, storeBytes / 4)) + space.reserveBytes();
    }

    /**
     * A leader begins a catch-up, whose held log and open capture take room on this disk. It may take the room down to the floor. A disk
     * that is nearly that full already must still be able to pass its state on to a larger one. So it gives half of its floor, or half of
     * what lies above its reserve if that is less.
     */
    public synchronized void beginCatchUp(Space space, long nowNanos) {
        Limit limit = limit(space, nowNanos);
        if (limit == null) {
            long free = space.freeBytes();
            long least = Math.max(0, Math.min(floor(space), free - space.reserveBytes()) / 2);
            limit = new Limit(Math.min(floor(space), free - least));
            limits.put(space.disk(), limit);
        }
        limit.catchUps++;
    }

    public synchronized void endCatchUp(Space space) {
        Objects.requireNonNull(limits.get(space.disk())).catchUps--;
    }

    /** A catch-up has reached the limit. A store gives its room back late, and the next catch-up must not take half of the rest meanwhile. */
    public synchronized void ranShort(Space space, long nowNanos) {
        Limit limit = limits.get(space.disk());
        if (limit != null) {
            limit.shortNanos = nowNanos;
        }
    }

    private @Nullable Limit limit(Space space, long nowNanos) {
        Limit limit = limits.get(space.disk());
        boolean lasts = limit != null
                && (limit.catchUps > 0
                        || (limit.shortNanos != null && nowNanos - limit.shortNanos < LIMIT_LASTS.toNanos()));
        return lasts ? limit : null;
    }

    /** The free bytes that a catch-up needs on this disk in order to begin. */
    public synchronized long neededToBegin(Space space, long nowNanos) {
        Limit limit = limit(space, nowNanos);
        return limit == null ? 2 * space.reserveBytes() : limit.bytes + space.reserveBytes() / 2;
    }

    /** The free bytes below which the catch-ups on this disk end. */
    public synchronized long neededToContinue(Space space) {
        Limit limit = limits.get(space.disk());
        return limit != null && limit.catchUps > 0 ? limit.bytes : space.reserveBytes();
    }

    /** A snapshot that this host receives is going to take so many more bytes of each disk. An empty map ends the booking. */
    public synchronized void book(Object snapshot, Map<Object, Long> bytesByDisk) {
        if (bytesByDisk.isEmpty()) {
            bookings.remove(snapshot);
        } else {
            bookings.put(snapshot, bytesByDisk);
        }
    }

    /** Whether no other snapshot has booked before this one. */
    public synchronized boolean isFirstBooking(Object snapshot) {
        return bookings.isEmpty() || bookings.keySet().iterator().next().equals(snapshot);
    }

    public synchronized boolean hasBookings() {
        return !bookings.isEmpty();
    }

    /** A received file may take room until this time. A thin snapshot deletes it soon after its restore. */
    public synchronized void fileLingers(long untilNanos) {
        filesUntilNanos = untilNanos;
    }

    public synchronized boolean hasLingeringFiles(long nowNanos) {
        return filesUntilNanos != null && nowNanos - filesUntilNanos < 0;
    }

    /**
     * A group restores a snapshot. It cannot compact its entries meanwhile, so a shared log keeps all that any group writes after them.
     *
     * @param forStores what the log must leave to the stores of the other groups
     * @param untilNanos by then the group has applied and compacted those entries, unless it says this again
     */
    public synchronized void restoreHoldsLog(long forStores, long untilNanos) {
        keptFromLogBytes = forStores;
        logHeldUntilNanos = untilNanos;
    }

    /** The free bytes that the log must not take. A full log only makes its groups wait, while a store without room fails. */
    public synchronized long keptFromLog(long nowNanos) {
        Space data = dataDisk.latest();
        boolean isHeld = logHeldUntilNanos != null && nowNanos - logHeldUntilNanos < 0;
        return isHeld && data != null ? booked(data) + keptFromLogBytes : 0;
    }

    /** What all snapshots are going to take of this disk. */
    public synchronized long booked(Space space) {
        return bookings.values().stream()
                .mapToLong(each -> each.getOrDefault(space.disk(), 0L))
                .sum();
    }
}
