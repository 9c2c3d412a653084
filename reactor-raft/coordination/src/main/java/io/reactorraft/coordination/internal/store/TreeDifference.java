package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.SortedTree.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys whose entries differ between two trees. It walks both trees side by side, and skips the subtrees that
 * they share.
 */
final class TreeDifference {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private TreeDifference() {}

    /** As {@link SortedTree#keysChangedSince}. */
    static List<ByteString> between(SortedTree earlier, SortedTree later, ByteString prefix) {
        List<ByteString> changed = new ArrayList<>();
        Walk one = new Walk(earlier, prefix);
        Walk other = new Walk(later, prefix);
        while (one.nextSize() + other.nextSize() > 0) {
            Walk larger = one.nextSize() >= other.nextSize() ? one : other;
            if (one.ahead.peek() == other.ahead.peek()) {
                one.ahead.pop();
                other.ahead.pop();
            } else if (larger.nextSize() > 1) {
                larger.split();
            } else if (one.ahead.isEmpty() || other.ahead.isEmpty()) {
                changed.add(larger.ahead.pop().key());
            } else {
                compareNextEntries(one.ahead, other.ahead, changed);
            }
        }
        return changed;
    }

    private static void compareNextEntries(Deque<Node> one, Deque<Node> other, List<ByteString> changed) {
        ByteString key = one.element().key();
        int order = ORDER.compare(key, other.element().key());
        if (order != 0) {
            changed.add((order < 0 ? one : other).pop().key());
        } else if (!one.pop().hasSameEntry(other.pop())) {
            changed.add(key);
        }
    }

    /** The subtrees of one tree that are still to come, in order. The root of each is under the prefix. */
    private static final class Walk {
        private final Deque<Node> ahead = new ArrayDeque<>();
        private final ByteString prefix;

        Walk(SortedTree tree, ByteString prefix) {
            this.prefix = prefix;
            push(tree.root);
        }

        int nextSize() {
            return SortedTree.size(ahead.peek());
        }

        void split() {
            Node next = ahead.pop();
            push(next.right());
            ahead.push(next.alone());
            push(next.left());
        }

        private void push(@Nullable Node subtree) {
            Node node = subtree;
            while (node != null && !node.key().startsWith(prefix)) {
                node = ORDER.compare(node.key(), prefix) < 0 ? node.right() : node.left();
            }
            if (node != null) {
                ahead.push(node);
            }
        }
    }
}
