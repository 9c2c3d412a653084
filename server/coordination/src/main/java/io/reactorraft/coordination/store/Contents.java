package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Keys and values at the latest revision, and the way there. Changed on the apply thread alone; the numbers may be read
 * on any.
 */
final class Contents {

    private final History history = new History();
    private volatile SortedTree tree = SortedTree.empty();

    History history() {
        return history;
    }

    SortedTree tree() {
        return tree;
    }

    long revision() {
        return history.last();
    }

    /** The next change: sets the key or, with null, takes its value away. */
    void change(ByteString key, @Nullable ByteString value) {
        long revision = revision() + 1;
        apply(new Change(revision, key, value == null ? null : new Versioned(value, revision)));
    }

    /** A change that was made before. */
    void apply(Change change) {
        Versioned after = change.value();
        if (after == null) {
            advance(change, tree.without(change.key().toByteArray()));
        } else {
            SortedTree.Node entry = SortedTree.Node.of(change.key(), after);
            // The history shares the bytes that the tree holds.
            advance(new Change(change.revision(), entry.key(), entry.value()), tree.with(entry));
        }
    }

    private void advance(Change change, SortedTree next) {
        tree = next;
        history.add(change, next);
    }

    /** Begins anew, with what was there at this revision. */
    void reset(long revision, SortedTree loaded, long loadedHash) {
        tree = loaded;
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
