package io.reactorraft.internal.catchup;

import io.reactorraft.spi.SnapshotStore.Space;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The room that one {@link OutgoingSnapshot} may take of the leader's disks, with its held log and its open capture. Not thread-safe. */
final class DiskReservation {
    private final GroupDiskSpace room;
    private final List<Space> atTheBeginning;

    /** Begins the claim, which lasts until {@link #end}. */
    DiskReservation(GroupDiskSpace room, long nowNanos) {
        this.room = room;
        this.atTheBeginning = room.disks();
        atTheBeginning.forEach(disk -> room.host().beginCatchUp(disk, nowNanos));
    }

    /** Why no claim can begin now, or null if one can. A group without a majority commits nothing, and so takes no room. */
    static @Nullable String obstacle(GroupDiskSpace room, boolean isUrgent, long nowNanos) {
        for (Space disk : room.disks()) {
            long needed = isUrgent ? disk.reserveBytes() : room.host().neededToBegin(disk, nowNanos);
            if (disk.freeBytes() < needed) {
                return shortage(room, disk, needed);
            }
        }
        return null;
    }

    private static String shortage(GroupDiskSpace room, Space disk, long needed) {
        return "the leader's disk of " + room.folderOn(disk) + " has " + GroupDiskSpace.size(disk.freeBytes())
                + " free, and a catch-up needs " + GroupDiskSpace.size(needed) + " to stay free";
    }

    /** Whether any disk could be measured. */
    boolean isMeasured() {
        return !atTheBeginning.isEmpty();
    }

    /** Why the catch-up must end, or null if it may continue. */
    @Nullable
    String shortage(boolean isUrgent, long nowNanos) {
        for (Space disk : room.disks()) {
            long needed = isUrgent ? disk.reserveBytes() : room.host().neededToContinue(disk);
            if (disk.freeBytes() < needed) {
                room.host().ranShort(disk, nowNanos);
                return shortage(room, disk, needed);
            }
        }
        return null;
    }

    /** Whether the disks have lost more room to other things than to the held log. A store grows while it is being read. */
    boolean hasStoreGrown(long heldBytes) {
        return free(atTheBeginning) - free(room.disks()) > 2 * heldBytes;
    }

    private static long free(List<Space> disks) {
        return disks.stream().mapToLong(Space::freeBytes).sum();
    }

    void end() {
        atTheBeginning.forEach(room.host()::endCatchUp);
    }
}
