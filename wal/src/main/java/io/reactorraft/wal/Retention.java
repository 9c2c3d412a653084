package io.reactorraft.wal;

import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import io.reactorraft.wal.internal.groups.Holding;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which segments a log keeps, and which groups have to let go of them. A segment can go only when no group needs it, so the
 * slowest group decides how long the log is. Two rules make that group take a snapshot:
 *
 * <ul>
 *   <li>It is told what it holds beyond the needs of the busiest group, or of most groups. That keeps the log short beside quiet groups.
 *   <li>When the log takes three quarters of its {@link LogBudget}, all groups have to let go of everything but the newest quarter. That
 *       bounds the log however the load is spread.
 * </ul>
 *
 * <p>Segments are given oldest first, and the last one is being written. Used on the log's thread alone.
 */
final class Retention {

    /** A waypoint of the index counts as so many bytes of the budget, so that the budget bounds the index in memory, too. */
    static final int WAYPOINT_BYTES = 1 << 10;

    /** Two longs, in arrays that are at least half full. */
    private static final int WAYPOINT_HEAP_BYTES = 32;

    private final GroupLogs groups;
    private final long budgetBytes;

    /** The groups were asked to let go of the segments before this one. */
    private int cut;

    Retention(GroupLogs groups, long budgetBytes) {
        this.groups = groups;
        this.budgetBytes = budgetBytes;
    }

    /** How many of the oldest segments no group needs. All that was written must be shown. */
    int removable(List<Segment> segments) {
        int needed =
                groups.numbered().stream().mapToInt(GroupLog::neededCycle).min().orElse(Integer.MAX_VALUE);
        return Math.min(place(segments, needed), segments.size() - 1);
    }

    /** Tells each group what it holds. */
    void review(List<Segment> segments) {
        List<GroupLog> all = groups.numbered();
        long snapshots = all.stream().mapToLong(GroupLog::snapshotBytes).sum();
        long budget = Math.max(budgetBytes, 2 * snapshots);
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
                    held > price ? held : 0, // else the snapshots would cost more than they free
                    group.lastNeededBefore(cut),
                    group.lastNeededBefore(current),
                    kept > budget,
                    fillsMemory));
        }
    }

    /** A log that is held for a member may outgrow its budget, but its index may take only a quarter of the heap. */
    static boolean fillsMemory(long waypoints, long budgetBytes, long heapBytes) {
        return waypoints > budgetBytes / WAYPOINT_BYTES && waypoints * WAYPOINT_HEAP_BYTES > heapBytes / 4;
    }

    /** Counts from the last cut on. If one group cannot let go, the others are then asked no more often than usual. */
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

    /** What the segments from this one on take of the budget. */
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

    /** Bytes of the full segments from this one on. */
    private static long kept(List<Segment> segments, int cycle) {
        long bytes = 0;
        for (int i = segments.size() - 2; i >= 0 && segments.get(i).cycle() >= cycle; i--) {
            bytes += segments.get(i).bytes();
        }
        return bytes;
    }

    /** How many segments lie before this one. */
    private static int place(List<Segment> segments, int cycle) {
        int before = 0;
        while (before < segments.size() && segments.get(before).cycle() < cycle) {
            before++;
        }
        return before;
    }
}
