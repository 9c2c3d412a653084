package io.reactorraft.coordination.internal.map;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Follows the stored entries of a map. A change costs that change, and not the whole map. One thread at a time. */
final class DecodedMap<V> {
    private final ByteString prefix;
    private final BiFunction<String, Versioned, Entry<V>> decoder;

    /** The latest entries. All views share them, and decode again only what has changed since. */
    private final Map<String, Entry<V>> latest = new ConcurrentHashMap<>();

    private @Nullable SortedTree followed;
    private SortedTree own = SortedTree.empty(); // of this map alone

    DecodedMap(ByteString prefix, BiFunction<String, Versioned, Entry<V>> decoder) {
        this.prefix = prefix;
        this.decoder = decoder;
    }

    /** Whether the map is another one now. The tree has the entries of all maps. */
    boolean follow(SortedTree tree) {
        boolean isFirst = followed == null;
        List<ByteString> changed =
                tree.keysChangedSince(Objects.requireNonNullElse(followed, SortedTree.empty()), prefix);
        followed = tree;
        for (ByteString stored : changed) {
            Versioned value = tree.get(stored.toByteArray());
            String key = keyOf(stored);
            if (value == null) {
                latest.remove(key);
                own = own.without(stored.toByteArray());
            } else {
                latest.put(key, decoder.apply(key, value));
                own = own.withEntryOf(tree, stored);
            }
        }
        return isFirst || !changed.isEmpty();
    }

    private String keyOf(ByteString stored) {
        return stored.substring(prefix.size()).toStringUtf8();
    }

    /** Never changes, and any thread may read it. */
    Map<String, Entry<V>> entries() {
        return Collections.unmodifiableMap(new View(own));
    }

    /** The map at one moment. */
    private final class View extends AbstractMap<String, io.reactorraft.coordination.Entry<V>> {
        private final SortedTree tree;

        View(SortedTree tree) {
            this.tree = tree;
        }

        @Override
        public io.reactorraft.coordination.@Nullable Entry<V> get(@Nullable Object key) {
            return key instanceof String text ? find(tree, text) : null;
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return key instanceof String text && stored(tree, text) != null;
        }

        @Override
        public Set<Map.Entry<String, io.reactorraft.coordination.Entry<V>>> entrySet() {
            return entriesOf(tree);
        }
    }

    private @Nullable Versioned stored(SortedTree tree, String key) {
        return tree.get(prefix.concat(ByteString.copyFromUtf8(key)).toByteArray());
    }

    private @Nullable Entry<V> find(SortedTree tree, String key) {
        Versioned value = stored(tree, key);
        return value == null ? null : decoded(key, value).getValue();
    }

    private Set<Map.Entry<String, Entry<V>>> entriesOf(SortedTree tree) {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return tree.size();
            }

            @Override
            public Iterator<Map.Entry<String, Entry<V>>> iterator() {
                return tree.under(prefix)
                        .map(each -> decoded(keyOf(each.key()), each.value()))
                        .iterator();
            }
        };
    }

    private Map.Entry<String, Entry<V>> decoded(String key, Versioned value) {
        Entry<V> known = latest.get(key);
        return Map.entry(
                key, known != null && known.revision() == value.revision() ? known : decoder.apply(key, value));
    }
}
