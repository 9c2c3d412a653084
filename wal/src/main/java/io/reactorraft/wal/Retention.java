package io.reactorraft.wal;

import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import io.reactorraft.wal.internal.groups.Holding;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which segments the log keeps, and which groups must compact. A segment can be deleted only when no group needs it, so the slowest
 * group determines the size of the log. Two rules make that group take a snapshot:
 *
 * <ul>
 * <li>Each group learns how many bytes it retains beyond what the busiest group, or most groups, need. So a mostly idle group does not keep
 *     the log large.
 * <li>When the log reaches three quarters of its disk limit, {@link LogBudget#diskBytes}, all groups must compact everything except the
 *     newest quarter. This limits the log regardless of how the load is distributed.
 * </ul>
 *
 * <p>If a group cannot follow these rules, the log moves its {@link HeldEntries}.
 *
 * <p>Lists of segments are ordered oldest first, and the last segment is being written. Used only on the log's thread.
 */
final class Retention {

    /** Each file position in the in-memory index counts as this many bytes, so that {@link LogBudget#diskBytes} also limits the index. */
    static final int WAYPOINT_BYTES = 1 << 10;

    /** The heap size of one element of the in-memory index: two longs, in arrays that are at least half full. */
    private static final int WAYPOINT_HEAP_BYTES = 32;

    private final GroupLogs groups;
    private final long budgetBytes;

    /** The groups have been asked to compact the segments before this segment number. */
    private int cut;

    private boolean exceedsBudget;

    Retention(GroupLogs groups, long budgetBytes) {
        this.groups = groups;
        this.budgetBytes = budgetBytes;
    }

    /** Returns how many of the oldest segments no group needs. All writes must already be visible in each {@code GroupView}. */
    int removable(List<Segment> segments) {
        int needed =
                groups.numbered().stream().mapToInt(GroupLog::neededCycle).min().orElse(Integer.MAX_VALUE);
        return Math.min(place(segments, needed), segments.size() - 1);
    }

    /** Recomputes how much of the log each group retains, and how far it must compact. */
    void review(List<Segment> segments) {
        List<GroupLog> all = groups.numbered();
        long snapshots = all.stream().mapToLong(GroupLog::snapshotBytes).sum();
        long budget = Math.max(budgetBytes, 2 * snapshots);
        exceedsBudget = kept(segments, 0) > budget;
        boolean fillsMemory =
                fillsMemory(waypoints(0), budget, Runtime.getRuntime().maxMemory());
        if (all.size() < 2) {
            all.forEach(group ->
                    group.holding(new Holding(kept(segments, group.neededCycle()), 0, 0, 0, false, fillsMemory)));
            return;
        }
        moveCut(segments, budget);
        int usual = usualCycle(all);
        long keptAnyway = kept(segments, usual);
        long price = all.stream()
                .filter(group -> group.neededCycle() < usual)
                .mapToLong(GroupLog::snapshotBytes)
                .sum();
        int current = segments.get(segments.size() - 1).cycle();
        for (GroupLog group : all) {
            long kept = kept(segments, group.neededCycle());
            long held = kept - keptAnyway;
            group.holding(new Holding(
                    kept,
                    held > price ? held : 0, // zero if the snapshots would write more than they free
                    group.lastNeededBefore(cut),
                    group.lastNeededBefore(current),
                    kept > budget,
                    fillsMemory));
        }
    }

    /** Whether the full segments took more than the disk limit at the latest {@link #review}. */
    boolean exceedsBudget() {
        return exceedsBudget;
    }

    /** Whether the in-memory index exceeds both what the disk limit allows and a quarter of the heap, as a lagging member can cause. */
    static boolean fillsMemory(long waypoints, long budgetBytes, long heapBytes) {
        return waypoints > budgetBytes / WAYPOINT_BYTES && waypoints * WAYPOINT_HEAP_BYTES > heapBytes / 4;
    }

    /** Advances the compaction target. Only data after the previous target counts, so a stuck group forces no extra snapshots on others. */
    private void moveCut(List<Segment> segments, long budget) {
        if (weight(segments, cut) < budget / 4 * 3) {
            return;
        }
        int first = segments.size() - 1;
        while (first > 0 && weight(segments, segments.get(first - 1).cycle()) <= budget / 4) {
            first--;
        }
        cut = Math.max(cut, segments.get(first).cycle());
    }

    /** Returns how much of {@link LogBudget#diskBytes} the given segment and all later ones use. */
    private long weight(List<Segment> segments, int cycle) {
        long bytes = kept(segments, cycle) + segments.get(segments.size() - 1).bytes();
        return Math.max(bytes, waypoints(cycle) * WAYPOINT_BYTES);
    }

    private long waypoints(int fromCycle) {
        return groups.numbered().stream()
                .mapToLong(group -> group.view().waypointsFrom(fromCycle))
                .sum();
    }

    /** The oldest segment that most groups need, or that the busiest group needs, whichever is later. */
    private static int usualCycle(List<GroupLog> all) {
        int ofMost = all.stream().mapToInt(GroupLog::neededCycle).sorted().toArray()[all.size() / 2];
        int ofBusiest = all.stream()
                .filter(group -> group.recentBytes() > 0)
                .max(Comparator.comparingLong(GroupLog::recentBytes))
                .map(GroupLog::neededCycle)
                .orElse(0);
        return Math.max(ofMost, ofBusiest);
    }

    /** Returns the total size of the full segments, starting at the given one. */
    private static long kept(List<Segment> segments, int cycle) {
        long bytes = 0;
        for (int i = segments.size() - 2; i >= 0 && segments.get(i).cycle() >= cycle; i--) {
            bytes += segments.get(i).bytes();
        }
        return bytes;
    }

    /** Returns the number of segments before the given one. */
    private static int place(List<Segment> segments, int cycle) {
        int before = 0;
        while (before < segments.size() && segments.get(before).cycle() < cycle) {
            before++;
        }
        return before;
    }
}
