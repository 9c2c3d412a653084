package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the store's latest changes, each with the tree that resulted from it. A read at an old revision uses
 * that tree, and a watch resumes by reading the following changes. {@link #trim} drops the oldest changes. A
 * transaction becomes visible as a whole, and is dropped as a whole.
 *
 * <p>Only the apply thread changes the history. Any thread may call {@link #at}.
 */
final class History implements KeyTable.Journal {

    /** The result of {@link #settled} while a snapshot is replacing the state. */
    static final long LOADING = -1;

    private static final int LEAST_SLOTS = 16;

    /** A change, the hash of its value (0 for a delete), and the tree after the change. */
    record Moment(Change change, long valueHash, SortedTree tree) {}

    private volatile AtomicReferenceArray<@Nullable Moment> slots = new AtomicReferenceArray<>(LEAST_SLOTS);
    private volatile long compacted;
    private volatile long last;
    private volatile int loads; // odd while a snapshot is being loaded
    private long added; // above last only while a transaction is being added
    private long bytes;
    private SortedTree oldest = SortedTree.empty();
    private long hash;
    private volatile Backlog backlog = new Backlog(0);

    /** From now on, offers each dropped change to this backlog. Any thread. */
    void dropInto(Backlog ofWatches) {
        backlog = ofWatches;
    }

    /**
     * Returns the change and the tree of this revision, or null if the revision is compacted or does not exist yet. Any
     * thread.
     */
    @Nullable
    Moment at(long revision) {
        AtomicReferenceArray<@Nullable Moment> now = slots;
        Moment found = now.get(slot(revision, now.length()));
        return found != null && found.change().revision() == revision ? found : null;
    }

    /**
     * Returns the latest revision. If {@link #at} then returns null for a revision up to this one, that revision is
     * compacted. Any thread.
     */
    long last() {
        return last;
    }

    /**
     * Returns the latest revision, or {@link #LOADING} while a snapshot is being loaded and the state is incomplete.
     * Any thread.
     */
    long settled() {
        int before = loads;
        long latest = last;
        return before % 2 == 0 && before == loads ? latest : LOADING;
    }

    /** Returns a counter that rises when the loading of a snapshot begins, and again when it ends. Any thread. */
    int loads() {
        return loads;
    }

    void loadBegins() {
        loads = (loads | 1); // the counter is still odd after a load that failed
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread changes it
    void loadEnded() {
        loads++;
    }

    /** The oldest revision that can be read; its own change is forgotten. Any thread. */
    long compacted() {
        return compacted;
    }

    /** The tree at {@link #compacted}. */
    SortedTree oldest() {
        return oldest;
    }

    /** The hash of the changes that are kept, and of what was there before them. */
    long hash() {
        return hash;
    }

    int size() {
        return (int) (added - compacted);
    }

    /** Empties the history, which then begins at this revision with this tree. */
    void reset(long revision, SortedTree tree, long treeHash) {
        backlog.clear();
        slots = new AtomicReferenceArray<>(LEAST_SLOTS);
        compacted = revision;
        last = revision;
        added = revision;
        oldest = tree;
        hash = treeHash;
        bytes = 0;
    }

    /** Forgets all changes, and advances to this later revision. */
    void leapTo(long revision) {
        compact(last);
        compacted = revision;
        last = revision;
        added = revision;
    }

    @Override
    public long nextRevision(boolean isDelete) {
        return added + 1;
    }

    @Override
    public void add(Change change, SortedTree tree) {
        if (change.revision() != added + 1) {
            throw new IllegalStateException("revision " + change.revision() + " after " + added);
        }
        if (size() == slots.length()) {
            grow();
        }
        Versioned value = change.value();
        long valueHash = value == null ? 0 : value.valueHash();
        slots.set(slot(change.revision(), slots.length()), new Moment(change, valueHash, tree));
        bytes = bytes + change.weight();
        hash += change.hash(valueHash);
        added = change.revision();
        if (change.endsTransaction()) {
            last = added;
        }
    }

    private void grow() {
        AtomicReferenceArray<@Nullable Moment> old = slots;
        AtomicReferenceArray<@Nullable Moment> larger = new AtomicReferenceArray<>(2 * old.length());
        for (long revision = compacted + 1; revision <= added; revision++) {
            larger.set(slot(revision, larger.length()), old.get(slot(revision, old.length())));
        }
        slots = larger;
    }

    /** The last revision of the transaction that has this revision; a {@link RevisionException} if that revision cannot be read. */
    long endOfTransaction(long revision) {
        if (revision < compacted || revision > last) {
            throw new RevisionException(revision, compacted, last);
        }
        long end = revision;
        while (end > compacted && !kept(end).change().endsTransaction()) {
            end++;
        }
        return end;
    }

    /** The tree at a revision that can be read. */
    SortedTree treeAt(long revision) {
        return revision == compacted ? oldest : kept(revision).tree();
    }

    /**
     * Forgets the oldest changes until at most so many are left, of at most so many bytes. The newest transaction stays if it has several
     * changes, or no watcher could ever see it. A single change does not stay, because earlier releases forget it.
     */
    void trim(long maxChanges, long maxBytes) {
        while (size() > maxChanges || (bytes > maxBytes && size() > 0)) {
            long end = endOfTransaction(compacted + 1);
            if (end == last && size() > 1) {
                return;
            }
            forgetUpTo(end);
        }
    }

    /** Forgets the changes up to this revision, and the rest of its transaction. */
    void compact(long revision) {
        forgetUpTo(endOfTransaction(Math.max(compacted, Math.min(revision, last))));
    }

    private void forgetUpTo(long revision) {
        while (compacted < revision) {
            Moment forgotten = kept(compacted + 1);
            Change change = forgotten.change();
            Versioned before = oldest.get(change.key().toByteArray());
            hash -= change.hash(forgotten.valueHash());
            if (before != null) {
                hash -= Versioned.hash(change.key(), before.revision(), before.valueHash());
            }
            if (change.value() != null) {
                hash += Versioned.hash(change.key(), change.revision(), forgotten.valueHash());
            }
            oldest = forgotten.tree();
            bytes = bytes - change.weight();
            backlog.add(change); // first, so that a watcher finds the change in one of the two places
            compacted = change.revision();
            slots.set(slot(compacted, slots.length()), null);
        }
    }

    /**
     * Returns all kept changes in order. The array is a copy, so a later compaction does not affect a snapshot that is
     * being written.
     */
    Change[] capture() {
        Change[] captured = new Change[size()];
        for (int i = 0; i < captured.length; i++) {
            captured[i] = kept(compacted + 1 + i).change();
        }
        return captured;
    }

    private Moment kept(long revision) {
        Moment moment = slots.get(slot(revision, slots.length()));
        if (moment == null) {
            throw new IllegalStateException("revision " + revision + " is missing in the history");
        }
        return moment;
    }

    private static int slot(long revision, int length) {
        return (int) (revision & length - 1);
    }
}
