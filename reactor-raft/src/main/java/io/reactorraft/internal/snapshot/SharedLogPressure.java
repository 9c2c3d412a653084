package io.reactorraft.internal.snapshot;

import io.reactorraft.Alarm;
import io.reactorraft.spi.LogStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells one group when a log that several groups share needs a snapshot from it. It also raises the alarm about groups
 * that keep the log from shrinking.
 *
 * <p><b>Threads.</b> Any.
 */
final class SharedLogPressure {

    /** The alarm names so many groups of each kind, and counts the others. */
    static final int MAX_NAMED = 10;

    private final LogStore log;
    private final String groupId;
    private volatile boolean wasHeld;
    private volatile long compactedIndex;

    SharedLogPressure(LogStore log, String groupId) {
        this.log = log;
        this.groupId = groupId;
    }

    /**
     * Whether the log is near its budget, and a snapshot at this index would let go of all that the log asks for. A group that is stuck
     * before entries that it does not know to be committed lets go of what it can, so that the log has to move only those entries.
     */
    boolean wantsSnapshot(long appliedIndex) {
        long due = log.indexToCompact(groupId);
        return due > 0 && (due <= appliedIndex || isStuckBefore(due, appliedIndex));
    }

    private boolean isStuckBefore(long due, long appliedIndex) {
        return appliedIndex > compactedIndex
                && due <= log.view(groupId).lastIndex()
                && appliedIndex >= log.hardState(groupId).getCommit();
    }

    /** Up to where to compact after a snapshot. The budget comes before {@code keepEntries} and the older snapshot. */
    long compactTo(long ownChoice, long snapshotIndex) {
        long upTo = Math.max(ownChoice, Math.min(log.indexToCompact(groupId), snapshotIndex));
        compactedIndex = upTo;
        return upTo;
    }

    /** The given alarms, and that of a log which is held. */
    List<Alarm> withAlarm(List<Alarm> others) {
        List<LogStore.Holder> holders = log.holders();
        wasHeld = !holders.isEmpty();
        return holders.isEmpty()
                ? others
                : Stream.concat(others.stream(), Stream.of(alarm(holders))).toList();
    }

    /** Whether the alarm has begun or ended since {@link #withAlarm}. */
    boolean hasAlarmChanged() {
        return log.holders().isEmpty() == wasHeld;
    }

    private static Alarm alarm(List<LogStore.Holder> holders) {
        List<String> causes = new ArrayList<>();
        String withoutNode = names(holders, false);
        if (!withoutNode.isEmpty()) {
            causes.add("No node runs for " + withoutNode + ". Start such a group, or delete it with RaftHost.delete, or"
                    + " with LogStore.delete and then SnapshotStore.delete");
        }
        String withNode = names(holders, true);
        if (!withNode.isEmpty()) {
            causes.add("No snapshot replaces the old entries of " + withNode
                    + ". See whether such a group has a leader, and which other alarms its node has");
        }
        return new Alarm(
                Alarm.Kind.LOG_HELD,
                "shares a log that cannot shrink, and that may grow until the disk is full. "
                        + String.join(". ", causes));
    }

    private static String names(List<LogStore.Holder> holders, boolean hasNode) {
        long count = holders.stream().filter(each -> each.hasNode() == hasNode).count();
        String named = holders.stream()
                .filter(each -> each.hasNode() == hasNode)
                .limit(MAX_NAMED)
                .map(each -> "group '" + each.groupId() + "' (holds " + (each.bytes() >> 20) + " MiB)")
                .collect(Collectors.joining(", "));
        return count > MAX_NAMED ? named + " and " + (count - MAX_NAMED) + " more" : named;
    }
}
