package io.reactorraft.wal.internal.groups;

import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the entry caches of all groups within one memory limit, the budget. The oldest entries are evicted first, even if a follower still
 * needs them.
 *
 * <p>Age is measured in generations, each a quarter of the budget. So the caches are scanned once per generation, and not at every write.
 * Used only on the log's thread.
 */
public final class CacheBudget {
    private final GroupLogs groups;
    private final long limitBytes;
    private final Consumer<GroupLog> shrunk;
    private long generationBytes;

    /** Creates the shared limit for the caches. {@code shrunk} is called for each group from whose cache entries were evicted. */
    public CacheBudget(GroupLogs groups, long limitBytes, Consumer<GroupLog> shrunk) {
        this.groups = groups;
        this.limitBytes = limitBytes;
        this.shrunk = shrunk;
    }

    /** Accounts for entries that were added to a cache, and evicts old entries if necessary. */
    public void added(int entries, long bytes) {
        generationBytes += bytes + (long) entries * EntryCache.OVERHEAD;
        if (generationBytes < limitBytes / 4) {
            return;
        }
        generationBytes = 0;
        List<GroupLog> all = groups.numbered();
        all.forEach(group -> group.view().endGeneration());
        // Leave a quarter of the memory limit free for new entries.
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
