package io.reactorraft.simulation;

import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A log in memory that keeps what scripts tell it to. Everything in it counts as durable. */
final class ScriptedLog implements LogView {

    private final EntrySizes sizes;

    /** By index. The lowest one is compacted, and is kept for its term. */
    private final TreeMap<Long, Entry> entries = new TreeMap<>(Map.of(0L, Entry.getDefaultInstance()));

    /** What a lagging follower is sent: the newest state of the state machine, whatever the log was compacted to. */
    private SnapshotMetadata newest = SnapshotMetadata.getDefaultInstance();

    ScriptedLog(EntrySizes sizes) {
        this.sizes = sizes;
    }

    SnapshotMetadata newestSnapshot() {
        return newest;
    }

    void newestSnapshot(SnapshotMetadata snapshot) {
        newest = snapshot;
    }

    /** The snapshot takes the place of the whole log. */
    void install(SnapshotMetadata snapshot) {
        entries.clear();
        entries.put(
                snapshot.getIndex(),
                Entry.newBuilder().setTerm(snapshot.getTerm()).build());
    }

    /** Each entry becomes the last one of the log, unless its index is compacted. */
    void append(List<Entry> appended) throws CommandException {
        for (Entry entry : appended) {
            long index = entry.getIndex();
            if (index > lastIndex() + 1) {
                throw new CommandException("entry " + index + " would leave a gap after entry " + lastIndex());
            }
            if (index >= firstIndex()) {
                entries.tailMap(index).clear();
                entries.put(index, entry);
            }
        }
    }

    /** Drops the entries up to and with {@code index}. */
    void compact(long index) throws CommandException {
        if (index < firstIndex() || index > lastIndex()) {
            throw new CommandException(
                    "the log has no entry " + index + ", only " + firstIndex() + " to " + lastIndex());
        }
        entries.headMap(index).clear();
    }

    List<Entry> all() {
        return List.copyOf(entries.tailMap(firstIndex()).values());
    }

    @Override
    public long firstIndex() {
        return entries.firstKey() + 1;
    }

    @Override
    public long lastIndex() {
        return entries.lastKey();
    }

    @Override
    public long term(long index) {
        Entry entry = entries.get(index);
        return entry == null ? UNKNOWN_TERM : entry.getTerm();
    }

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
        return sizes.limit(List.copyOf(entries.subMap(from, to).values()), maxBytes);
    }

    @Override
    public @Nullable SnapshotMetadata snapshot() {
        return newest.getIndex() > 0 ? newest : null;
    }
}
