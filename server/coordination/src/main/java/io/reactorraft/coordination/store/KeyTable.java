package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.coordination.store.proto.Cause;
import io.reactorraft.coordination.store.proto.KeyTransaction;
import io.reactorraft.coordination.store.proto.Result;
import io.reactorraft.coordination.store.proto.StoredLifetime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keys with their values and lifetimes, and all ways in which they change. The server's store has one table, and the shared maps of a
 * group have one. A function of the log alone. Apply thread only, unless a method says otherwise.
 */
public final class KeyTable {
    /** In place of the first deadline, if no key has a deadline. */
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    private final Journal journal;
    private volatile SortedTree tree = SortedTree.empty();
    private volatile Lifetimes lifetimes = new Lifetimes();

    /** Numbers the changes, and passes them on to watchers. */
    public interface Journal {
        /** The revision for the change that is added next. */
        long nextRevision(boolean isDelete);

        /** Nobody may be shown the change before a change that {@link Change#endsTransaction} has been added. */
        void add(Change change, SortedTree after);
    }

    public KeyTable(Journal journal) {
        this.journal = journal;
    }

    /** The keys and values. The tree is immutable, so it may leave the apply thread. */
    public SortedTree tree() {
        return tree;
    }

    /** What counts against the quota. Any thread. */
    public long bytes() {
        return tree.bytes() + lifetimes.bytes();
    }

    /** By how much a plain put would grow {@link #bytes}. */
    public long growth(ByteString key, ByteString value) {
        return tree.growth(key.toByteArray(), value) - Lifetimes.weight(key, lifetimes.of(key));
    }

    /** A plain put, which makes the key permanent. With null it deletes the key, which must have a value. */
    public void set(ByteString key, @Nullable ByteString value) {
        make(new Edit(key, value, null), Cause.WRITTEN, Change.LAST);
    }

    /** Makes all steps or none. The result of a success has only the number of deleted keys. */
    public Result transact(KeyTransaction transaction, Owners owners, long quotaBytes, long nowMillis) {
        TransactionPlan plan = new TransactionPlan(transaction, tree, lifetimes, owners);
        Result result = plan.prepare(quotaBytes - bytes(), nowMillis);
        if (result.getOutcome() == Result.Outcome.DONE) {
            makeTogether(plan.edits(), Cause.WRITTEN);
        }
        return result;
    }

    /** Deletes as many due keys as a transaction may change, so that other commands get their turn. Answers how many. */
    public int expire(long nowMillis) {
        List<ByteString> due = lifetimes.due(nowMillis, Transactions.MAX_CHANGES);
        makeTogether(due.stream().map(Edit::delete).toList(), Cause.EXPIRED);
        return due.size();
    }

    /** Deletes the keys of the session. */
    public void endSession(long session) {
        makeTogether(lifetimes.keysOf(session).stream().map(Edit::delete).toList(), Cause.SESSION_ENDED);
    }

    /** Deletes the keys of all sessions. */
    public void endAllSessions() {
        lifetimes.sessions().forEach(this::endSession);
    }

    /** As {@link io.reactorraft.StateMachine#timeSetBack}. */
    public void timeSetBack(long nowMillis) {
        lifetimes.setBack(nowMillis);
    }

    private void makeTogether(List<Edit> edits, Cause cause) {
        int[] reaches = Change.reaches(edits.stream().map(Edit::key).toList());
        for (int i = 0; i < reaches.length; i++) {
            make(edits.get(i), cause, reaches[i]);
        }
    }

    private void make(Edit edit, Cause cause, int reach) {
        ByteString value = edit.value();
        long revision = journal.nextRevision(value == null);
        lifetimes.set(edit.key(), revision, edit.lifetime());
        apply(new Change(revision, edit.key(), value == null ? null : new Versioned(value, revision), cause, reach));
    }

    /** Makes a change that has its revision, and leaves the lifetimes alone. */
    void apply(Change change) {
        Versioned value = change.value();
        if (value == null) {
            // The key may share its array with the deleted value, which the journal must not keep alive.
            byte[] key = change.key().toByteArray();
            advance(change.with(UnsafeByteOperations.unsafeWrap(key), null), tree.without(key));
        } else {
            // The journal shares the bytes that the tree holds.
            SortedTree.Node entry = SortedTree.Node.of(change.key(), value);
            advance(change.with(entry.key(), entry.value()), tree.with(entry));
        }
    }

    private void advance(Change change, SortedTree next) {
        tree = next;
        journal.add(change, next);
    }

    /** Shows this table's tree, or an earlier one, with the lifetimes of those values that are still the latest. */
    StoreView view(long revision, SortedTree shown) {
        return new StoreView(revision, shown, lifetimes.byKey());
    }

    /** By the time of the log, or {@link #NO_DEADLINE}. Any thread. */
    public long firstDeadlineMillis() {
        return lifetimes.firstDeadlineMillis();
    }

    public boolean hasLifetime(ByteString key) {
        return lifetimes.of(key) != null;
    }

    /** How many keys end by themselves. Any thread. */
    public int lifetimeCount() {
        return lifetimes.byKey().size();
    }

    /** 0 if no key has a lifetime. */
    public long lifetimeHash() {
        return lifetimes.hash();
    }

    /** The lifetimes of this moment, which any thread may read later. */
    public Iterable<StoredLifetime> captureLifetimes() {
        return lifetimes.capture();
    }

    /** Begins anew with these keys, which are all permanent. The journal is not told. */
    public void reset(SortedTree loaded) {
        tree = loaded;
        lifetimes = new Lifetimes();
    }

    /** Adds an entry of a snapshot. The journal is not told. */
    public void restore(ByteString key, Versioned value) {
        tree = tree().with(key, value);
    }

    /** Adds a lifetime of a snapshot, after its key. */
    public void restore(StoredLifetime stored) {
        Versioned value = tree.get(stored.getKey().toByteArray());
        if (value == null) {
            throw new IllegalStateException("the snapshot is damaged: it has a lifetime for a key without a value");
        }
        lifetimes.set(
                stored.getKey(),
                value.revision(),
                new Lifetime(stored.getSession(), stored.getDeadlineMillis(), stored.getTtlMillis()));
    }
}
