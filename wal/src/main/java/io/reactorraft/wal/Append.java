package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.groups.GroupLog;
import java.io.IOException;
import java.util.List;

/** A write of one group's entries and HardState (term, vote and commit index), which become durable together. */
record Append(GroupLog group, HardState hardState, List<Entry> entries) implements Work.Write {

    @Override
    public void to(WalWriter writer) throws IOException {
        boolean changed = group.changes(hardState);
        // Write the HardState first. After a crash in between, the stored term is then never lower than an entry's
        // term.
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

    /** Caps the commit index below the new entries. Until they are written, uncommitted entries may still occupy their indexes. */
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
