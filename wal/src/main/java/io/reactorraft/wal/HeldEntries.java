package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the few entries that keep a shared log from shrinking, so that the log can write them again at its end.
 *
 * <p>No snapshot replaces the entries of a group that waits for its leader's snapshot, has no leader, has halted or has no node. The group
 * must keep those entries, because it may have acknowledged them. Without a <em>move</em>, the log would also keep all that the other groups
 * write later.
 *
 * <p>A move is a truncation followed by the same entries. It is one document (a batch of records) that is written atomically, so a crash
 * loses no entry. That limits the size of a group's move. The groups that hold a segment are moved one at a time, and only if all of
 * them can be moved.
 *
 * <p>Used only on the log's thread.
 */
final class HeldEntries {
    private static final Logger log = LoggerFactory.getLogger(HeldEntries.class);

    /** The size of one group's move, even if segments are huge. All writes wait meanwhile, and the entries are in the heap. */
    static final int MAX_BYTES = 16 << 20;

    /** A small entry counts with the heap that it takes. */
    private static final int MIN_ENTRY_BYTES = 128;

    private final GroupLogs groups;
    private final LogReader reader;
    private final Predicate<String> keepsForMember;
    private final int maxGroupBytes;
    private final long maxAllowance;

    /**
     * The bytes that may still be moved: {@code 0 <= allowance <= maxAllowance}. Only new entries refill it, so the log never moves the same
     * entries around and around.
     */
    private long allowance;

    /** What was read since segment {@link #measuredCycle} began, so that entries that are too large are not read after each batch. */
    private final Map<GroupLog, Size> sizes = new HashMap<>();

    private int measuredCycle;

    /** All entries that a group still needs. Their records take at most {@code bytes}, including the truncation. */
    record Held(GroupLog group, List<Entry> entries, long bytes) {}

    /** The entries from {@code first} on take at least so many bytes. */
    private record Size(long first, long bytes) {}

    HeldEntries(
            GroupLogs groups, LogReader reader, Predicate<String> keepsForMember, WalConfig config, long budgetBytes) {
        this.groups = groups;
        this.reader = reader;
        this.keepsForMember = keepsForMember;
        this.maxGroupBytes = Math.min(MAX_BYTES, config.maxDocumentBytes());
        this.maxAllowance = budgetBytes / 4;
        this.allowance = maxAllowance;
    }

    /** Counts the bytes of new entries. */
    void wrote(int bytes) {
        allowance = Math.min(maxAllowance, allowance + bytes);
    }

    void moved(Held held) {
        allowance -= held.bytes;
    }

    /**
     * Returns the entries of one group that needs the oldest segment. Returns null if the entries of all such groups cannot be moved into
     * {@code roomBytes}, or if their sizes are not all known yet. Each call reads only about as much as two moves take.
     */
    @Nullable
    Held next(int oldestCycle, int newestCycle, long roomBytes) {
        if (newestCycle != measuredCycle) { // a read may have failed only for the moment
            measuredCycle = newestCycle;
            sizes.clear();
        }
        List<GroupLog> holders = groups.numbered().stream()
                .filter(group -> group.neededCycle() <= oldestCycle)
                .toList();
        if (holders.isEmpty() || holders.stream().map(GroupLog::groupId).anyMatch(keepsForMember)) {
            return null; // a leader limits that hold itself
        }
        long most = Math.min(roomBytes, allowance);
        if (!mayMove(holders, most)) {
            return null;
        }
        long readBytes = 0;
        for (GroupLog group : holders.subList(1, holders.size())) {
            if (readBytes > maxGroupBytes) {
                return null;
            }
            readBytes += knownBytes(group) == 0 ? measure(group).bytes : 0;
        }
        Held held = measure(holders.getFirst());
        return mayMove(holders, most) ? held : null;
    }

    private boolean mayMove(List<GroupLog> holders, long most) {
        LongSummaryStatistics known =
                holders.stream().mapToLong(this::knownBytes).summaryStatistics();
        return known.getMax() <= maxGroupBytes && known.getSum() <= most;
    }

    private long knownBytes(GroupLog group) {
        Size size = sizes.get(group);
        return size != null && size.first == group.firstNeeded() ? size.bytes : 0;
    }

    private Held measure(GroupLog group) {
        Held held = read(group);
        sizes.put(group, new Size(group.firstNeeded(), held.bytes));
        return held;
    }

    /** Entries that cannot all be read count as too large. */
    private Held read(GroupLog group) {
        long first = group.firstNeeded();
        long count = group.last() + 1 - first;
        try {
            if (count > 0 && count * MIN_ENTRY_BYTES <= maxGroupBytes) {
                List<Entry> entries = reader.readNow(group, first, first + count, maxGroupBytes);
                if (entries.size() == count) {
                    long bytes = entries.stream().mapToLong(HeldEntries::bytes).sum();
                    return new Held(group, entries, RecordLayout.OVERHEAD + bytes);
                }
            }
        } catch (IOException | RuntimeException unreadable) {
            log.warn("the old entries of group {} cannot be moved: {}", group.groupId(), unreadable.toString());
        }
        return new Held(group, List.of(), maxGroupBytes + 1L);
    }

    private static long bytes(Entry entry) {
        return Math.max(MIN_ENTRY_BYTES, RecordLayout.sizeOf(entry.getSerializedSize()));
    }
}
