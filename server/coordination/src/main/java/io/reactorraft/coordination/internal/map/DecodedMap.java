package io.reactorraft.coordination.internal.map;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.store.SortedTree;
import io.reactorraft.coordination.store.Versioned;
import java.util.Collections;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Follows the stored entries of a map, and decodes only what is new. One thread at a time. */
final class DecodedMap<V> {
    private final ByteString prefix;
    private final BiFunction<String, Versioned, Entry<V>> decoder;
    private @Nullable SortedTree followed;
    private Map<String, Entry<V>> entries = Map.of();
    private long newestRevision;

    DecodedMap(ByteString prefix, BiFunction<String, Versioned, Entry<V>> decoder) {
        this.prefix = prefix;
        this.decoder = decoder;
    }

    /** Whether the map is another one now. The tree has the entries of all maps. */
    boolean follow(SortedTree tree) {
        if (tree == followed) {
            return false;
        }
        LongSummaryStatistics revisions =
                tree.under(prefix).mapToLong(each -> each.value().revision()).summaryStatistics();
        // Revisions only rise. So a map that has no newer entry, and has lost none, is the same.
        boolean same =
                followed != null && revisions.getCount() == entries.size() && revisions.getMax() == newestRevision;
        followed = tree;
        newestRevision = revisions.getMax();
        if (!same) {
            entries = decode(tree);
        }
        return !same;
    }

    private Map<String, Entry<V>> decode(SortedTree tree) {
        TreeMap<String, Entry<V>> decoded = new TreeMap<>();
        tree.under(prefix).forEach(each -> {
            String key = each.key().substring(prefix.size()).toStringUtf8();
            Entry<V> known = entries.get(key);
            boolean isKnown = known != null && known.revision() == each.value().revision();
            decoded.put(key, isKnown ? known : decoder.apply(key, each.value()));
        });
        return Collections.unmodifiableMap(decoded);
    }

    /** Never changes. */
    Map<String, Entry<V>> entries() {
        return entries;
    }
}
