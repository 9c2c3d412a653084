package io.reactorraft.coordination.internal.store;

import java.util.Iterator;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The entries of a tree from one key up to another. Counting them takes logarithmic time. Safe on any thread. */
public final class TreeRange {

    private final SortedTree tree;
    private final byte[] from;
    private final int first;
    private final int count;

    /** @param until the first key behind the range */
    public TreeRange(SortedTree tree, byte[] from, byte[] until) {
        this.tree = tree;
        this.from = from;
        this.first = countBelow(from);
        this.count = Math.max(0, countBelow(until) - first);
    }

    private int countBelow(byte[] key) {
        int below = 0;
        for (SortedTree.Node node = tree.root; node != null; ) {
            if (node.orderOf(key, key.length) <= 0) {
                node = node.left();
            } else {
                below += SortedTree.size(node.left()) + 1;
                node = node.right();
            }
        }
        return below;
    }

    public int count() {
        return count;
    }

    public Stream<StoreView.Entry> ascending() {
        Iterator<SortedTree.Node> nodes = tree.ascendingFrom(from);
        return IntStream.range(0, count).mapToObj(next -> entryOf(nodes.next()));
    }

    public Stream<StoreView.Entry> descending() {
        return IntStream.range(0, count).mapToObj(fromEnd -> entryOf(nodeAt(first + count - 1 - fromEnd)));
    }

    /** Returns 0 for an empty range. Visits each entry, since a highest revision in each node would make all trees larger. */
    public long highestRevision() {
        return ascending().mapToLong(entry -> entry.value().revision()).max().orElse(0);
    }

    private SortedTree.Node nodeAt(int index) {
        SortedTree.Node node = tree.root;
        for (int rest = index; ; ) {
            int left = SortedTree.size(Objects.requireNonNull(node).left());
            if (rest == left) {
                return node;
            }
            node = rest < left ? node.left() : node.right();
            rest -= rest < left ? 0 : left + 1;
        }
    }

    private static StoreView.Entry entryOf(SortedTree.Node node) {
        return new StoreView.Entry(node.key(), node.value());
    }
}
