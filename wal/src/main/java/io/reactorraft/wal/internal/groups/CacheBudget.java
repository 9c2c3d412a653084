package io.reactorraft.wal.internal.groups;

import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the caches of all groups within one budget. The oldest entries go first, whichever group has them, and whoever waits for them.
 *
 * <p>Age is counted in generations, each a quarter of the budget. So the caches are looked at once a generation, and not at each write.
 * Used on the log's thread alone.
 */
public final class CacheBudget {
    private final GroupLogs groups;
    private final long limitBytes;
    private final Consumer<GroupLog> shrunk;
    private long generationBytes;

    /** {@code shrunk} is told of each group whose cache has lost entries. */
    public CacheBudget(GroupLogs groups, long limitBytes, Consumer<GroupLog> shrunk) {
        this.groups = groups;
        this.limitBytes = limitBytes;
        this.shrunk = shrunk;
    }

    /** A cache has taken so many entries, whose records have so many bytes. */
    public void added(int entries, long bytes) {
        generationBytes += bytes + (long) entries * EntryCache.OVERHEAD;
        if (generationBytes < limitBytes / 4) {
            return;
        }
        generationBytes = 0;
        List<GroupLog> all = groups.numbered();
        all.forEach(group -> group.view().endGeneration());
        // The next generation must find room.
        for (int kept = EntryCache.GENERATIONS - 1; kept >= 0 && total(all) > limitBytes / 4 * 3; kept--) {
            for (GroupLog group : all) {
                if (group.view().keepGenerations(kept)) {
                    shrunk.accept(group);
                }
            }
        }
    }

    private static long total(List<GroupLog> all) {
        return all.stream().mapToLong(group -> group.view().cachedBytes()).sum();
    }
}
