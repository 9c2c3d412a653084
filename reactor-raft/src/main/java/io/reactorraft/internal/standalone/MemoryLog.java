package io.reactorraft.internal.standalone;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The log of one group of one, in memory. Its only member never truncates it, and its snapshots bound it. */
public final class MemoryLog implements LogStore, LogView {

    private final List<Entry> entries = new ArrayList<>();
    private long base; // the index before the first entry
    private long baseTerm;
    private HardState hardState = HardState.getDefaultInstance();
    private SnapshotMetadata mark = SnapshotMetadata.getDefaultInstance();

    @Override
    public Mono<Owner> open(Path directory, String clusterId, String nodeId) {
        return Mono.just(new Owner(clusterId, nodeId, ByteString.copyFromUtf8(nodeId)));
    }

    @Override
    public synchronized HardState hardState(String groupId) {
        return hardState;
    }

    @Override
    public synchronized SnapshotMetadata snapshotMark(String groupId) {
        return mark;
    }

    @Override
    public LogView view(String groupId) {
        return this;
    }

    @Override
    public Mono<Void> append(String groupId, HardState state, List<Entry> appended) {
        return Mono.<Void>fromRunnable(() -> add(state, appended)).cache();
    }

    private synchronized void add(HardState state, List<Entry> appended) {
        if (!appended.isEmpty() && appended.get(0).getIndex() != lastIndex() + 1) {
            throw new IllegalArgumentException(
                    "entry " + appended.get(0).getIndex() + " does not follow the log's last entry " + lastIndex());
        }
        entries.addAll(appended);
        if (!state.equals(HardState.getDefaultInstance())) {
            hardState = state;
        }
    }

    @Override
    public Mono<Void> mark(String groupId, SnapshotMetadata snapshot) {
        return Mono.<Void>fromRunnable(() -> setMark(snapshot)).cache();
    }

    private synchronized void setMark(SnapshotMetadata snapshot) {
        mark = snapshot;
        if (term(snapshot.getIndex()) != snapshot.getTerm()) {
            entries.clear();
            base = snapshot.getIndex();
            baseTerm = snapshot.getTerm();
        }
    }

    @Override
    public Mono<List<Entry>> read(String groupId, long from, long to, long maxBytes) {
        return Mono.fromCallable(() -> entries(from, to, maxBytes))
                .switchIfEmpty(Mono.error(() -> new IndexOutOfBoundsException("entry " + from + " was compacted")));
    }

    @Override
    public Mono<Void> compact(String groupId, long upTo) {
        return Mono.fromRunnable(() -> removeUpTo(upTo));
    }

    private synchronized void removeUpTo(long upTo) {
        long last = Math.min(upTo, mark.getIndex());
        if (last > base) {
            baseTerm = term(last);
            entries.subList(0, (int) (last - base)).clear();
            base = last;
        }
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return Mono.error(new UnsupportedOperationException("a standalone node cannot delete its group"));
    }

    @Override
    public Mono<Void> rejoin(String groupId) {
        return Mono.error(new UnsupportedOperationException("a standalone node has no group to rejoin"));
    }

    @Override
    public Mono<Void> close() {
        return Mono.empty();
    }

    @Override
    public synchronized long firstIndex() {
        return base + 1;
    }

    @Override
    public synchronized long lastIndex() {
        return base + entries.size();
    }

    @Override
    public synchronized long term(long index) {
        if (index < base || index > lastIndex()) {
            return UNKNOWN_TERM;
        }
        return index == base ? baseTerm : entries.get((int) (index - base - 1)).getTerm();
    }

    @Override
    public synchronized @Nullable List<Entry> entries(long from, long to, long maxBytes) {
        if (from <= base) {
            return null;
        }
        List<Entry> found = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries.subList((int) (from - base - 1), (int) (to - base - 1))) {
            bytes += entry.getSerializedSize();
            if (maxBytes > 0 && bytes > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    @Override
    public synchronized @Nullable SnapshotMetadata snapshot() {
        return mark.getIndex() == 0 ? null : mark;
    }
}
