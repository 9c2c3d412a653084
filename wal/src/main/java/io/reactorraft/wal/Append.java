package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.groups.GroupLog;
import java.io.IOException;
import java.util.List;

/** Entries and HardState of one group, durable together. */
record Append(GroupLog group, HardState hardState, List<Entry> entries) implements Work.Write {

    @Override
    public void to(WalWriter writer) throws IOException {
        boolean changed = group.changes(hardState);
        // Before the entries: a log that ends in between then has a term that is too high, never one that is too low.
        if (changed) {
            writer.hardState(group, beforeEntries());
        }
        if (!entries.isEmpty()) {
            writer.entries(group, entries);
        }
        if (changed && commitsEntries()) {
            writer.hardState(group, hardState);
        }
    }

    /** Its commit index does not speak of these entries yet: others may stand in their place, which were never committed. */
    private HardState beforeEntries() {
        return commitsEntries()
                ? hardState.toBuilder().setCommit(entries.get(0).getIndex() - 1).build()
                : hardState;
    }

    private boolean commitsEntries() {
        return !entries.isEmpty() && hardState.getCommit() >= entries.get(0).getIndex();
    }

    @Override
    public void check(WalWriter writer) {
        group.check(hardState, entries);
        boolean mayUseSpare = true;
        int largest = 0;
        long bytes = 2L * RecordLayout.sizeOf(hardState.getSerializedSize());
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            int size = entry.getSerializedSize();
            writer.checkSize(entry, group);
            mayUseSpare &= entry.getType() != EntryType.ENTRY_NORMAL;
            largest = Math.max(largest, size);
            bytes += RecordLayout.sizeOf(size);
        }
        if (group.number() == 0) {
            writer.check(group, SnapshotMetadata.getDefaultInstance());
        }
        if (!entries.isEmpty() || group.changes(hardState)) {
            writer.checkRoom(bytes, largest, mayUseSpare);
        }
    }
}
