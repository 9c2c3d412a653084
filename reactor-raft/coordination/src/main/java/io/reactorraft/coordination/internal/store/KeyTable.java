package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.coordination.internal.store.proto.Cause;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.StoredLifetime;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keys with their values and lifetimes, and all ways in which they change. The server's store has one, and so have the shared maps of a
 * group, and its tables. A function of the log alone. Apply thread only, unless a method says otherwise.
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

        /**
         * Records a change. Readers must not see it until a change that {@link Change#endsTransaction} has been added.
         */
        void add(Change change, SortedTree after);
    }

    public KeyTable(Journal journal) {
        this.journal = journal;
    }

    /** The keys and values. The tree is immutable, so it may leave the apply thread. */
    public SortedTree tree() {
        return tree;
    }

    /** Returns the bytes that count against the quota. Any thread. */
    public long bytes() {
        return tree.bytes();
    }

    /** A plain put, which makes the key permanent. With null it deletes the key, which must have a value. */
    public void set(ByteString key, @Nullable ByteString value) {
        make(new Edit(key, value, null), Cause.WRITTEN, Change.LAST);
    }

    /** A put of a key that ends after this time. */
    public void setFor(ByteString key, ByteString value, long ttlMillis, long nowMillis) {
        make(new Edit(key, value, Lifetime.from(nowMillis, ttlMillis)), Cause.WRITTEN, Change.LAST);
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

    /**
     * Deletes expired keys, and returns their number. One call deletes no more keys than a transaction may change, so
     * that other commands get their turn.
     */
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

    /**
     * Shortens deadlines after the log's time was set back, so that no key has more than its time to live left. This
     * scans all keys, which is slow but rare.
     */
    public void timeSetBack(long nowMillis) {
        for (StoredLifetime each : captureLifetimes()) {
            if (each.getSession() == 0 && each.getDeadlineMillis() > nowMillis + each.getTtlMillis()) {
                setLifetime(each.getKey(), Lifetime.from(nowMillis, each.getTtlMillis()));
            }
        }
    }

    /**
     * Gives each key a new revision, in the order of their present revisions. Values and lifetimes stay.
     *
     * @param afterEach lets the journal forget the change, so that no value is in memory twice
     */
    public void renumber(Runnable afterEach) {
        List<byte[]> oldestFirst = tree.under(ByteString.EMPTY)
                .sorted(Comparator.comparingLong(entry -> entry.value().revision()))
                .map(entry -> entry.key().toByteArray())
                .toList();
        for (byte[] key : oldestFirst) {
            Versioned value = Objects.requireNonNull(tree.get(key));
            make(
                    new Edit(UnsafeByteOperations.unsafeWrap(key), value.value(), value.lifetime()),
                    Cause.WRITTEN,
                    Change.LAST);
            afterEach.run();
        }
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

        apply(new Change(
                revision,
                edit.key(),
                value == null ? null : new Versioned(value, revision, edit.lifetime()),
                cause,
                reach));
    }

    /** Makes a change that has its revision. */
    public void apply(Change change) {
        Versioned value = change.value();
        if (value == null) {
            // The key may share its array with the deleted value, which the journal must not keep alive.
            byte[] key = change.key().toByteArray();
            forgetLifetime(change.key());
            tree = tree().without(key);
            journal.add(change.with(UnsafeByteOperations.unsafeWrap(key), null), tree);
        } else {
            // The journal shares the bytes that the tree holds.
            SortedTree.Node entry = insert(change.key(), value);
            journal.add(change.with(entry.key(), entry.value()), tree);
        }
    }

    private SortedTree.Node insert(ByteString key, Versioned value) {
        forgetLifetime(key);
        SortedTree.Node entry = SortedTree.Node.of(key, value);
        tree = tree().with(entry);
        if (value.lifetime() != null) {
            lifetimes.add(entry.key(), value.lifetime());
        }
        return entry;
    }

    private void forgetLifetime(ByteString key) {
        Lifetime lifetime = lifetimes.size() == 0 ? null : tree.lifetimeOf(key);
        if (lifetime != null) {
            lifetimes.remove(key, lifetime);
        }
    }

    /** Changes only the lifetime. The value and its revision stay, so the journal is not told. */
    private void setLifetime(ByteString key, Lifetime lifetime) {
        Versioned value = tree.get(key.toByteArray());
        if (value == null) {
            throw new IllegalStateException("the snapshot is damaged: it has a lifetime for a key without a value");
        }
        if (!lifetime.equals(value.lifetime())) {
            insert(key, new Versioned(value.value(), value.revision(), lifetime));
        }
    }

    /** Returns the earliest deadline, in the time of the log, or {@link #NO_DEADLINE}. Any thread. */
    public long firstDeadlineMillis() {
        return lifetimes.firstDeadlineMillis();
    }

    /** How many keys end by themselves. Any thread. */
    public int lifetimeCount() {
        return lifetimes.size();
    }

    /** Returns the hash of all lifetimes, which is 0 if no key has a lifetime. */
    public long lifetimeHash() {
        return lifetimes.hash();
    }

    /** The lifetimes of this moment, which any thread may read later. */
    public Iterable<StoredLifetime> captureLifetimes() {
        SortedTree captured = lifetimes.size() == 0 ? SortedTree.empty() : tree;
        return () -> captured.under(ByteString.EMPTY)
                .<StoredLifetime>mapMulti((entry, found) -> {
                    Lifetime lifetime = entry.value().lifetime();
                    if (lifetime != null) {
                        found.accept(lifetime.stored().setKey(entry.key()).build());
                    }
                })
                .iterator();
    }

    /** Forgets all keys. The journal is not told. */
    public void clear() {
        tree = SortedTree.empty();
        lifetimes = new Lifetimes();
    }

    /** Adds an entry of a snapshot. The journal is not told. */
    public void restore(ByteString key, Versioned value) {
        insert(key, value);
    }

    /** Adds a lifetime of a snapshot, after its key. */
    public void restore(StoredLifetime stored) {
        setLifetime(stored.getKey(), Lifetime.of(stored));
    }
}
