package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the few entries that keep a shared log from shrinking, so that the log can write them again at its end.
 *
 * <p>No snapshot replaces the entries of a group that waits for its leader's snapshot, has no leader, has halted or has no node. The group
 * must keep those entries, because it may have acknowledged them. Without a <em>move</em>, the log would also keep all that the other groups
 * write later.
 *
 * <p>A move is a truncation followed by the same entries, all in one segment. Recovery applies these records only if the last one is
 * there, so a crash loses no entry.
 *
 * <p>Used only on the log's thread.
 */
final class HeldEntries {
    private static final Logger log = LoggerFactory.getLogger(HeldEntries.class);

    /** The size of the records that are moved to free one segment. All writes wait meanwhile, and the entries are in the heap. */
    static final long MAX_BYTES = 20L << 20;

    /** A small entry counts with the heap that it takes. */
    private static final int MIN_ENTRY_BYTES = 128;

    private final GroupLogs groups;
    private final LogReader reader;
    private final Predicate<String> keepsForMember;

    /** What was read since segment {@link #measuredCycle} began, so that entries that are too large are not read after each batch. */
    private final Map<GroupLog, Size> sizes = new HashMap<>();

    private int measuredCycle;

    /** All entries that a group still needs. */
    record Held(GroupLog group, List<Entry> entries, long bytes) {}

    /** The entries from {@code first} on take at least so many bytes. */
    private record Size(long first, long bytes) {}

    HeldEntries(GroupLogs groups, LogReader reader, Predicate<String> keepsForMember) {
        this.groups = groups;
        this.reader = reader;
        this.keepsForMember = keepsForMember;
    }

    /** Returns the entries of all groups that need the oldest segment, or none if they cannot all be moved into {@code roomBytes}. */
    List<Held> in(int oldestCycle, int newestCycle, long roomBytes) {
        if (newestCycle != measuredCycle) { // a read may have failed only for the moment
            measuredCycle = newestCycle;
            sizes.clear();
        }
        List<GroupLog> holders = groups.numbered().stream()
                .filter(group -> group.neededCycle() <= oldestCycle)
                .sorted(Comparator.comparingLong(this::knownBytes)) // those that were never read come first
                .toList();
        if (holders.stream().map(GroupLog::groupId).anyMatch(keepsForMember)) {
            return List.of(); // a leader limits that hold itself
        }
        long left = Math.min(roomBytes, MAX_BYTES)
                - holders.stream().mapToLong(this::knownBytes).sum();
        List<Held> found = new ArrayList<>();
        for (int i = 0; i < holders.size() && left >= 0; i++) {
            GroupLog group = holders.get(i);
            long known = knownBytes(group);
            Held held = read(group);
            sizes.put(group, new Size(group.firstNeeded(), held.bytes));
            left -= held.bytes - known;
            found.add(held);
        }
        return left >= 0 ? found : List.of();
    }

    private long knownBytes(GroupLog group) {
        Size size = sizes.get(group);
        return size != null && size.first == group.firstNeeded() ? size.bytes : 0;
    }

    /** Entries that cannot all be read count as too large. */
    private Held read(GroupLog group) {
        long first = group.firstNeeded();
        long count = group.last() + 1 - first;
        try {
            if (count * MIN_ENTRY_BYTES <= MAX_BYTES) {
                List<Entry> entries = reader.readNow(group, first, first + count, MAX_BYTES);
                if (entries.size() == count) {
                    long bytes = entries.stream().mapToLong(HeldEntries::bytes).sum();
                    return new Held(group, entries, RecordLayout.OVERHEAD + bytes); // with the truncation
                }
            }
        } catch (IOException unreadable) {
            log.warn("the old entries of group {} cannot be moved: {}", group.groupId(), unreadable.toString());
        }
        return new Held(group, List.of(), MAX_BYTES + 1);
    }

    private static long bytes(Entry entry) {
        return Math.max(MIN_ENTRY_BYTES, RecordLayout.sizeOf(entry.getSerializedSize()));
    }
}
