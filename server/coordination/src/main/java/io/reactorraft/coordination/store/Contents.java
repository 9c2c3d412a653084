package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Keys and values at the latest revision, and the way there. Changed on the apply thread alone; the numbers may be read
 * on any.
 */
final class Contents {

    private final History history = new History();
    private SortedTree tree = SortedTree.empty();
    private volatile long bytes;

    History history() {
        return history;
    }

    SortedTree tree() {
        return tree;
    }

    long revision() {
        return history.last();
    }

    /** What counts against the quota. */
    long bytes() {
        return bytes;
    }

    /** By how much setting the key would grow what counts against the quota. */
    long growth(byte[] key, ByteString value) {
        return weight(new Versioned(value, 0), key) - weight(tree.get(key), key);
    }

    /** The next change: sets the key or, with null, takes its value away. */
    void change(ByteString key, @Nullable ByteString value) {
        long revision = revision() + 1;
        apply(new Change(revision, key, value == null ? null : new Versioned(value, revision)));
    }

    /** A change that was made before. */
    void apply(Change change) {
        byte[] key = change.key().toByteArray();
        Versioned after = change.value();
        bytes = bytes + weight(after, key) - weight(tree.get(key), key);
        if (after == null) {
            tree = tree.without(key);
            history.add(change, tree);
        } else {
            SortedTree.Node entry = SortedTree.Node.of(change.key(), after);
            tree = tree.with(entry);
            history.add(new Change(change.revision(), entry.key(), entry.value()), tree); // shares what the tree holds
        }
    }

    private static long weight(@Nullable Versioned value, byte[] key) {
        return value == null ? 0 : value.weight(key.length);
    }

    /** Begins anew, with what was there at this revision. */
    void reset(long revision, SortedTree loaded, long loadedBytes, long loadedHash) {
        tree = loaded;
        bytes = loadedBytes;
        history.reset(revision, loaded, loadedHash);
    }

    /** The tree at a revision that is kept. */
    SortedTree at(long revision) {
        if (revision == history.compacted()) {
            return history.oldest();
        }
        History.Moment moment = history.at(revision);
        if (moment == null) {
            throw new RevisionException(revision, history.compacted(), history.last());
        }
        return moment.tree();
    }
}
