package io.reactorraft.wal.internal.groups;

import io.reactorraft.proto.Entry;
import java.util.ArrayList;
import java.util.List;

/** Collects entries up to a limit on their serialised size, but always at least one entry. */
public final class EntryBudget {
    private final long maxBytes;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;

    /** Creates an empty collection for up to {@code maxBytes} of entries. 0 means no limit. */
    public EntryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds the entry, or returns false if it does not fit. */
    public boolean add(Entry entry) {
        long size = entry.getSerializedSize();
        if (maxBytes > 0 && bytes + size > maxBytes && !entries.isEmpty()) {
            return false;
        }
        bytes += size;
        entries.add(entry);
        return true;
    }

    public int count() {
        return entries.size();
    }

    public List<Entry> entries() {
        return entries;
    }
}
