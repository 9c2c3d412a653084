package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The store at one revision. A view is immutable, so the apply thread creates it without copying, and any thread may
 * read it later.
 */
public final class StoreView {

    private final long revision;
    private final SortedTree tree;
    private final KeyFilter filter;

    public StoreView(long revision, SortedTree tree) {
        this(revision, tree, KeyFilter.ALL);
    }

    private StoreView(long revision, SortedTree tree, KeyFilter filter) {
        this.revision = revision;
        this.tree = tree;
        this.filter = filter;
    }

    /** The same view, whose ranges have only the keys that the filter shows. */
    public StoreView listing(KeyFilter shown) {
        return new StoreView(revision, tree, shown);
    }

    /** An entry of a range. */
    public record Entry(ByteString key, Versioned value) {}

    /**
     * A part of a range.
     *
     * @param bytes of its keys and values
     * @param more whether there is more behind its last entry
     */
    public record Page(List<Entry> entries, long bytes, boolean more) {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    public long revision() {
        return revision;
    }

    public @Nullable Versioned get(Key key) {
        return tree.get(key.bytes().toByteArray());
    }

    /**
     * The keys that begin with {@code prefix}, in the order of their bytes, behind {@code after} where it is given.
     *
     * @param maxBytes of keys and values; at least one entry is taken
     */
    public Page range(ByteString prefix, @Nullable ByteString after, int maxEntries, long maxBytes) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        Iterator<SortedTree.Node> rest = from(prefix, after);
        while (rest.hasNext()) {
            SortedTree.Node node = rest.next();
            ByteString key = node.key();
            Versioned value = node.value();
            if (!key.startsWith(prefix)) {
                break;
            }
            if (!filter.shows(key)) {
                rest = filter.nextAfter(key).map(next -> from(next, null)).orElseGet(Collections::emptyIterator);
                continue;
            }
            long more = key.size() + (long) value.value().size();
            if (entries.size() >= maxEntries || (bytes + more > maxBytes && !entries.isEmpty())) {
                return new Page(entries, bytes, true);
            }
            bytes += more;
            entries.add(new Entry(key, value));
        }
        return new Page(entries, bytes, false);
    }

    private Iterator<SortedTree.Node> from(ByteString prefix, @Nullable ByteString after) {
        if (after == null || ByteString.unsignedLexicographicalComparator().compare(after, prefix) < 0) {
            return tree.ascendingFrom(prefix.toByteArray());
        }
        // The key with a zero byte behind it is the first that is larger.
        return tree.ascendingFrom(after.concat(ByteString.copyFrom(new byte[1])).toByteArray());
    }
}
