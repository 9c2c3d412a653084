package io.reactorraft.coordination.internal.map;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.ChangeCause;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.MapChange;
import io.reactorraft.coordination.internal.backend.MapUpdate;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * The changes of a map that one subscriber has not taken yet. The group cannot wait for a subscriber. So a full backlog forgets its
 * changes, and the subscriber gets the difference between what it has seen and the latest map.
 *
 * <p>One thread adds, and one thread takes.
 */
final class ChangeBacklog<V> {
    /** Of the changes that wait, by {@link Change#weight}. */
    static final long MAX_BYTES = 16L << 20;

    private final ByteString prefix;
    private final BiFunction<String, Versioned, Entry<V>> decoder;
    private final List<List<Change>> waiting = new ArrayList<>();
    private @Nullable SortedTree base; // the map before the changes that wait; null: as it was shown
    private SortedTree latest = SortedTree.empty();
    private long bytes;
    private SortedTree shown = SortedTree.empty(); // only the thread that takes uses it

    ChangeBacklog(ByteString prefix, BiFunction<String, Versioned, Entry<V>> decoder) {
        this.prefix = prefix;
        this.decoder = decoder;
    }

    synchronized void add(MapUpdate update) {
        bytes += update.changes().stream().mapToLong(Change::weight).sum();
        if (update.changes().isEmpty() || bytes > MAX_BYTES) {
            base = update.tree();
            waiting.clear();
            bytes = 0;
        } else {
            waiting.add(update.changes());
        }
        latest = update.tree();
    }

    /** Everything that waits. Each value is decoded when the subscriber asks for it. */
    Flux<MapChange<V>> take() {
        SortedTree before = shown;
        SortedTree synced;
        List<List<Change>> transactions;
        synchronized (this) {
            synced = Objects.requireNonNullElse(base, before);
            transactions = List.copyOf(waiting);
            shown = latest;
            base = null;
            waiting.clear();
            bytes = 0;
        }
        return difference(before, synced)
                .concatWith(Flux.fromIterable(transactions).concatMap(this::changes));
    }

    private Flux<MapChange<V>> difference(SortedTree before, SortedTree after) {
        List<ByteString> keys = after.keysChangedSince(before, prefix);
        return Flux.range(0, keys.size())
                .map(i -> decode(
                        keys.get(i), after.get(keys.get(i).toByteArray()), ChangeCause.SYNCED, i + 1 < keys.size()));
    }

    private Flux<MapChange<V>> changes(List<Change> together) {
        ChangeCause cause = ChangeCause.valueOf(together.get(0).cause().name());
        return Flux.range(0, together.size())
                .map(i -> decode(together.get(i).key(), together.get(i).value(), cause, i + 1 < together.size()));
    }

    private MapChange<V> decode(ByteString stored, @Nullable Versioned value, ChangeCause cause, boolean more) {
        String key = stored.substring(prefix.size()).toStringUtf8();
        return new MapChange<>(key, value == null ? null : decoder.apply(key, value), cause, more);
    }
}
