package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from keys to values, in the order of unsigned bytes. A change returns a new tree, which shares all
 * nodes except those on the path to the key. So the apply thread captures the whole store by copying one reference, and
 * can go on with further changes.
 *
 * <p>Balanced by weight (Adams, with the parameters 3 and 2 that Hirai and Yamamoto proved to be right). Safe on any
 * thread. Public for the shared map; the server reads it through {@link StoreView}.
 */
public final class SortedTree {

    /** A subtree may weigh at most this many times its sibling. */
    private static final int MAX_RATIO = 3;

    /** A single rotation will do while the inner grandchild weighs less than this many times the outer one. */
    private static final int SINGLE_ROTATION_RATIO = 2;

    private static final SortedTree EMPTY = new SortedTree(null, 0);

    final @Nullable Node root;

    private final long bytes;

    /** 0: not computed yet. Heartbeats keep the comparisons of an idle group going, and its rows need not be read again. */
    private volatile long hash;

    private SortedTree(@Nullable Node root, long bytes) {
        this.root = root;
        this.bytes = bytes;
    }

    public static SortedTree empty() {
        return EMPTY;
    }

    public int size() {
        return size(root);
    }

    /** Returns the memory that the entries take, estimated in the same way on every replica. */
    public long bytes() {
        return bytes;
    }

    /** By how much setting the key to a permanent value would grow {@link #bytes}. */
    public long growth(byte[] key, ByteString value) {
        return new Versioned(value, 0).weight(key.length) - bytesOf(find(key, key.length));
    }

    /** The hash of all keys, values and revisions; 0 if there are none. The first call reads all of them. */
    public long hash() {
        if (hash == 0) {
            hash = hash(root);
        }
        return hash;
    }

    private static long hash(@Nullable Node node) {
        return node == null ? 0 : hash(node.left) + node.hash() + hash(node.right);
    }

    public @Nullable Versioned get(byte[] key) {
        Node node = find(key, key.length);
        return node == null ? null : node.value();
    }

    /**
     * Returns the revision of each key, or 0 if it has no value. In a large tree, a lookup mostly waits for memory. So all keys descend one
     * level together, and the processor fetches their nodes at the same time.
     */
    public long[] revisionsOf(List<byte[]> keys) {
        long[] revisions = new long[keys.size()];
        int[] lengths = new int[keys.size()];
        @Nullable Node[] nodes = new Node[keys.size()];
        Arrays.fill(nodes, root);
        for (boolean descends = root != null; descends; ) {
            for (int i = 0; i < nodes.length; i++) {
                Node node = nodes[i];
                lengths[i] = node == null ? 0 : node.packed.length; // these loads do not depend on each other
            }
            descends = false;
            for (int i = 0; i < nodes.length; i++) {
                Node node = nodes[i];
                if (lengths[i] > 0 && node != null) {
                    int order = node.orderOf(keys.get(i), keys.get(i).length);
                    revisions[i] = order == 0 ? node.value().revision() : 0;
                    nodes[i] = order == 0 ? null : order < 0 ? node.left : node.right;
                    descends = true;
                }
            }
        }
        return revisions;
    }

    /** Null if the key is permanent, or has no value. */
    @Nullable
    Lifetime lifetimeOf(ByteString key) {
        Versioned value = get(key.toByteArray());
        return value == null ? null : value.lifetime();
    }

    /** This tree with the key set. */
    public SortedTree with(ByteString key, Versioned value) {
        return with(Node.of(key, value));
    }

    /** This tree with an entry that {@link Node#of} made, in place of another with the same key. */
    SortedTree with(Node entry) {
        long growth = bytesOf(entry) - bytesOf(find(entry.packed, entry.keyLength));
        return new SortedTree(insert(root, entry), bytes + growth);
    }

    /** This tree with the entry that the other tree has for the key. The two trees share its bytes. */
    public SortedTree withEntryOf(SortedTree other, ByteString key) {
        return with(Objects.requireNonNull(other.find(key.toByteArray(), key.size()))
                .alone());
    }

    /** Returns a tree without the key, which is this tree if the key is absent. */
    public SortedTree without(byte[] key) {
        Node node = find(key, key.length);
        return node == null ? this : new SortedTree(delete(root, key, key.length), bytes - bytesOf(node));
    }

    /** The entries whose keys begin with the prefix, in the order of their keys. */
    public Stream<StoreView.Entry> under(ByteString prefix) {
        return nodesFrom(prefix.toByteArray())
                .map(node -> new StoreView.Entry(node.key(), node.value()))
                .takeWhile(entry -> entry.key().startsWith(prefix));
    }

    /** The keys under the prefix whose entries differ between the two trees, in order. Subtrees that both share cost nothing. */
    public List<ByteString> keysChangedSince(SortedTree earlier, ByteString prefix) {
        return TreeDifference.between(earlier, this, prefix);
    }

    /** Returns the entries from this key on, inclusive, in the order of their keys. */
    Iterator<Node> ascendingFrom(byte[] key) {
        return new Ascending(root, key);
    }

    private Stream<Node> nodesFrom(byte[] key) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(ascendingFrom(key), Spliterator.ORDERED), false);
    }

    /** Finds the key that consists of the first {@code length} bytes of {@code key}. */
    private @Nullable Node find(byte[] key, int length) {
        Node node = root;
        while (node != null) {
            int order = node.orderOf(key, length);
            if (order == 0) {
                return node;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    private static long bytesOf(@Nullable Node entry) {
        return entry == null ? 0 : entry.value().weight(entry.keyLength);
    }

    static int size(@Nullable Node node) {
        return node == null ? 0 : node.size;
    }

    private static Node insert(@Nullable Node node, Node entry) {
        if (node == null) {
            return entry;
        }
        int order = node.orderOf(entry.packed, entry.keyLength);
        if (order == 0) {
            return node(entry, node.left, node.right);
        }
        return order < 0
                ? balanced(node, insert(node.left, entry), node.right)
                : balanced(node, node.left, insert(node.right, entry));
    }

    /** Deletes the key that consists of the first {@code length} bytes of {@code key}. */
    private static @Nullable Node delete(@Nullable Node node, byte[] key, int length) {
        if (node == null) {
            return null;
        }
        int order = node.orderOf(key, length);
        if (order < 0) {
            return balanced(node, delete(node.left, key, length), node.right);
        }
        if (order > 0) {
            return balanced(node, node.left, delete(node.right, key, length));
        }
        return joined(node.left, node.right);
    }

    /** Joins the subtrees of a deleted node. The new root is the neighbouring entry from the larger subtree. */
    private static @Nullable Node joined(@Nullable Node left, @Nullable Node right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        if (left.size > right.size) {
            Node last = left;
            for (Node next = last.right; next != null; next = next.right) {
                last = next;
            }
            return balanced(last, delete(left, last.packed, last.keyLength), right);
        }
        Node first = right;
        for (Node next = first.left; next != null; next = next.left) {
            first = next;
        }
        return balanced(first, left, delete(right, first.packed, first.keyLength));
    }

    /** The entry of {@code at} over two subtrees of which one may be one entry out of balance. */
    private static Node balanced(Node at, @Nullable Node left, @Nullable Node right) {
        if (right != null && tooHeavy(right, left)) {
            Node inner = right.left;
            if (inner == null || weight(inner) < SINGLE_ROTATION_RATIO * weight(right.right)) {
                return node(right, node(at, left, inner), right.right);
            }
            return node(inner, node(at, left, inner.left), node(right, inner.right, right.right));
        }
        if (left != null && tooHeavy(left, right)) {
            Node inner = left.right;
            if (inner == null || weight(inner) < SINGLE_ROTATION_RATIO * weight(left.left)) {
                return node(left, left.left, node(at, inner, right));
            }
            return node(inner, node(left, left.left, inner.left), node(at, inner.right, right));
        }
        return node(at, left, right);
    }

    private static boolean tooHeavy(@Nullable Node one, @Nullable Node other) {
        return weight(one) > MAX_RATIO * weight(other);
    }

    private static long weight(@Nullable Node node) {
        return size(node) + 1L;
    }

    private static Node node(Node at, @Nullable Node left, @Nullable Node right) {
        return at.over(left, right);
    }

    /**
     * An entry over two subtrees. Most entries of a large store are small, so the key, the revision and the value share one array:
     * beside the bytes of key and value, the two objects take at most the 64 bytes that {@link Versioned#weight} counts.
     */
    static sealed class Node {
        /** Set in the revision if a lifetime stands between the revision and the value. */
        private static final long HAS_LIFETIME = Long.MIN_VALUE;

        private final byte[] packed;
        private final int keyLength;
        private final @Nullable Node left;
        private final @Nullable Node right;
        private final int size;

        private Node(byte[] packed, int keyLength, @Nullable Node left, @Nullable Node right) {
            this.packed = packed;
            this.keyLength = keyLength;
            this.left = left;
            this.right = right;
            this.size = Math.addExact(1, Math.addExact(SortedTree.size(left), SortedTree.size(right)));
        }

        /** An entry that belongs to no tree yet. Copies key and value. */
        static Node of(ByteString key, Versioned value) {
            return value.value().size() > LargeNode.PIECE_BYTES
                    ? new LargeNode(pack(key, value, ByteString.EMPTY), key.size(), inPieces(value.value()), null, null)
                    : new Node(pack(key, value, value.value()), key.size(), null, null);
        }

        private static byte[] pack(ByteString key, Versioned value, ByteString content) {
            Lifetime lifetime = value.lifetime();
            ByteBuffer packed = ByteBuffer.allocate(
                    key.size() + Long.BYTES + (lifetime == null ? 0 : Lifetime.BYTES) + content.size());
            key.copyTo(packed);
            if (lifetime == null) {
                packed.putLong(value.revision());
            } else {
                lifetime.writeTo(packed.putLong(value.revision() | HAS_LIFETIME));
            }
            content.copyTo(packed);
            return packed.array();
        }

        private static ByteString inPieces(ByteString value) {
            List<ByteString> pieces = new ArrayList<>();
            for (int from = 0; from < value.size(); from += LargeNode.PIECE_BYTES) {
                ByteString piece = value.substring(from, Math.min(value.size(), from + LargeNode.PIECE_BYTES));
                pieces.add(UnsafeByteOperations.unsafeWrap(piece.toByteArray()));
            }
            return ByteString.copyFrom(pieces);
        }

        /** This entry over other subtrees. */
        Node over(@Nullable Node newLeft, @Nullable Node newRight) {
            return new Node(packed, keyLength, newLeft, newRight);
        }

        /** Shares the bytes of this entry. */
        ByteString key() {
            return UnsafeByteOperations.unsafeWrap(packed, 0, keyLength);
        }

        /** Shares the bytes of this entry. */
        Versioned value() {
            ByteBuffer rest = ByteBuffer.wrap(packed, keyLength, packed.length - keyLength);
            long revision = rest.getLong();
            Lifetime lifetime = (revision & HAS_LIFETIME) == 0 ? null : Lifetime.readFrom(rest);
            return new Versioned(
                    UnsafeByteOperations.unsafeWrap(packed, rest.position(), rest.remaining()),
                    revision & ~HAS_LIFETIME,
                    lifetime);
        }

        /** This entry without its subtrees. */
        Node alone() {
            return over(null, null);
        }

        /** Whether the other node, which has the same key, has the same revision and value. */
        boolean hasSameEntry(Node other) {
            return Arrays.equals(packed, other.packed)
                    && (!(this instanceof LargeNode || other instanceof LargeNode) || value().equals(other.value()));
        }

        /** The hash of this entry alone. Reads all of its value. */
        long hash() {
            Versioned value = value();
            return Versioned.hash(key(), value.revision(), value.valueHash());
        }

        @Nullable
        Node left() {
            return left;
        }

        @Nullable
        Node right() {
            return right;
        }

        /** Below 0 if the key, the first bytes of {@code bytes}, comes before this one; 0 if it is this one. */
        int orderOf(byte[] bytes, int length) {
            return Arrays.compareUnsigned(bytes, 0, length, packed, 0, keyLength);
        }
    }

    /**
     * An entry whose value is kept in pieces. The G1 collector gives whole regions to a large array, so one array for 1 MiB would take
     * 2 MiB, and the heap would hold only half of the quota.
     */
    private static final class LargeNode extends Node {
        /** A region has at least 1 MiB, so pieces of this size leave at most 3% of it unused. */
        static final int PIECE_BYTES = 32 << 10;

        private final ByteString pieces;

        LargeNode(byte[] packed, int keyLength, ByteString pieces, @Nullable Node left, @Nullable Node right) {
            super(packed, keyLength, left, right);
            this.pieces = pieces;
        }

        @Override
        Node over(@Nullable Node newLeft, @Nullable Node newRight) {
            return new LargeNode(super.packed, super.keyLength, pieces, newLeft, newRight);
        }

        @Override
        Versioned value() {
            Versioned empty = super.value();
            return new Versioned(pieces, empty.revision(), empty.lifetime());
        }
    }

    /** Walks one tree once; the stack is as deep as the tree. */
    private static final class Ascending implements Iterator<Node> {
        private final Deque<Node> path = new ArrayDeque<>();

        /** Descends towards {@code from}, and stacks each node whose key is not smaller, to be visited later. */
        Ascending(@Nullable Node root, byte[] from) {
            Node node = root;
            while (node != null) {
                if (node.orderOf(from, from.length) <= 0) {
                    path.push(node);
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Node next() {
            Node next = path.pop();
            for (Node node = next.right; node != null; node = node.left) {
                path.push(node);
            }
            return next;
        }
    }
}
