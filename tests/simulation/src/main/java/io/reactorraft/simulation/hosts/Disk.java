package io.reactorraft.simulation.hosts;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What takes room on a host: the log, snapshot files, stores, open captures, and the files of other programs. The log is one sequence of
 * segments for all groups, and a segment goes only when no group needs it.
 */
final class Disk {
    static final long TOTAL_BYTES = 100 * Scene.MIB;
    static final long RESERVE_BYTES = 4 * Scene.MIB;
    static final long FLOOR_BYTES = TOTAL_BYTES / 10 + RESERVE_BYTES;
    static final long LOG_BUDGET_BYTES = 3 * Scene.MIB;

    private static final long SEGMENT_BYTES = Scene.MIB / 4;

    final InMemoryDisk content;

    /** A real folder, in which the nodes make the folders of their stores. */
    final Path path;

    final Map<Group, ChainStore.Commit> commits = new HashMap<>();
    final Map<Group, Long> stores = new HashMap<>();

    /** The snapshots that were saved, but for thin ones. */
    final List<SnapshotMetadata> files = new ArrayList<>();

    long unfinishedFileBytes;
    long foreignBytes;

    /** Other programs have taken all room, so the nodes are not to blame for a full disk. */
    boolean isFilled;

    private final Host host;

    /** For each group, its last index in each segment that it needs. */
    private final Map<String, NavigableMap<Long, Long>> needed = new HashMap<>();

    private long writtenBytes;
    private long cut;
    private long belowFloorNanos = Long.MIN_VALUE;
    private long crowdedNanos = Long.MIN_VALUE;

    Disk(Host host, InMemoryDisk content, Path path) {
        this.host = host;
        this.content = content;
        this.path = path;
    }

    long freeBytes() {
        return Math.max(0, balance());
    }

    /** Below 0 if stores and captures have grown on a full disk. */
    private long balance() {
        long used = foreignBytes + unfinishedFileBytes + writtenBytes - oldestSegment() * SEGMENT_BYTES;
        for (SnapshotMetadata file : files) {
            used += file.getSizeBytes();
        }
        for (long store : stores.values()) {
            used += store;
        }
        for (Shard shard : host.shards()) {
            used += shard.chain instanceof ChainStore store ? store.capturedBytes() : 0;
        }
        return TOTAL_BYTES - used;
    }

    /** Tells a node the free bytes. */
    long measure() {
        if (freeBytes() < FLOOR_BYTES) {
            belowFloorNanos = host.scene.world.now();
        }
        return freeBytes();
    }

    /** Whether a node has reason to give a capture up. Another node may just have freed some room. */
    boolean seemsShort() {
        return isFull() || belowFloorNanos > host.scene.world.now() - TimeUnit.SECONDS.toNanos(1);
    }

    void removeForeignFiles() {
        if (foreignBytes > 0) {
            foreignBytes = 0;
            crowdedNanos = host.scene.world.now();
        }
    }

    /** Whether the nodes must know by now that other programs take no room. They trust a measurement for a second. */
    boolean isKnownToHaveRoom() {
        return foreignBytes == 0 && crowdedNanos < host.scene.world.now() - TimeUnit.SECONDS.toNanos(1);
    }

    boolean isFull() {
        return freeBytes() < SEGMENT_BYTES;
    }

    /** Whether the disk is full of what its nodes could have let go of. */
    boolean isFullWithoutNeed() {
        return !isFilled && isFull() && balance() + undecidedBytes() < SEGMENT_BYTES;
    }

    private long currentSegment() {
        return writtenBytes / SEGMENT_BYTES;
    }

    private long oldestSegment() {
        return oldestSegment(needed.keySet());
    }

    private long oldestSegment(Set<String> groupIds) {
        long oldest = currentSegment();
        for (String groupId : groupIds) {
            NavigableMap<Long, Long> segments = segmentsOf(groupId);
            oldest = segments.isEmpty() ? oldest : Math.min(oldest, segments.firstKey());
        }
        return oldest;
    }

    /**
     * The bytes of the log that stay only because a follower does not know whether an entry in its oldest segment is committed. It may
     * neither apply nor drop that entry, until its leader's entries or snapshot arrive.
     */
    private long undecidedBytes() {
        Set<String> others = new HashSet<>(needed.keySet());
        for (Shard shard : host.shards()) {
            Map.Entry<Long, Long> oldest = segmentsOf(shard.group.id).firstEntry();
            if (oldest != null
                    && oldest.getValue() > shard.status().commitIndex()
                    && !shard.status().leadership().leading()) {
                others.remove(shard.group.id);
            }
        }
        return (oldestSegment(others) - oldestSegment()) * SEGMENT_BYTES;
    }

    private NavigableMap<Long, Long> segmentsOf(String groupId) {
        return needed.computeIfAbsent(groupId, none -> new TreeMap<>());
    }

    /** As the real log does, asks all groups to let go of all but a quarter of the budget, once three quarters are taken. */
    void appended(String groupId, List<Entry> entries) {
        for (Entry entry : entries) {
            segmentsOf(groupId).put(currentSegment(), entry.getIndex());
            writtenBytes += entry.getSerializedSize();
        }
        if ((currentSegment() - Math.max(cut, oldestSegment())) * SEGMENT_BYTES >= LOG_BUDGET_BYTES / 4 * 3) {
            cut = currentSegment() - LOG_BUDGET_BYTES / 4 / SEGMENT_BYTES;
        }
    }

    /** The group's log has only these entries now. */
    void holdsOnly(String groupId, long firstIndex, long lastIndex) {
        segmentsOf(groupId).values().removeIf(last -> last < firstIndex || lastIndex < firstIndex);
    }

    /** The bytes of the full segments from the oldest one that the group needs. */
    long keptBytes(String groupId) {
        NavigableMap<Long, Long> segments = segmentsOf(groupId);
        return segments.isEmpty() ? 0 : (currentSegment() - segments.firstKey()) * SEGMENT_BYTES;
    }

    long indexToCompact(String groupId) {
        Map.Entry<Long, Long> before = segmentsOf(groupId).lowerEntry(isFull() ? currentSegment() : cut);
        return before == null ? 0 : before.getValue();
    }

    /** The process before has crashed. */
    void restart() {
        content.losePower();
        unfinishedFileBytes = 0;
    }
}
