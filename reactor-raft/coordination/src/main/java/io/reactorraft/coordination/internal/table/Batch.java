package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The transactions that share one log entry. Each function sees the snapshot, and the writes of the functions before it. So a hot row takes
 * one entry for many transactions. Only the thread that runs the functions changes it.
 */
final class Batch {

    static final int MAX_TRANSACTIONS = 1_000;

    /** A larger transaction has an entry to itself. */
    static final int MAX_BYTES = 256 << 10;

    private final RowSnapshot snapshot;
    private final List<Outcome<?>> outcomes = new ArrayList<>();
    private final NavigableMap<byte[], Pending> pending = new TreeMap<>(Arrays::compareUnsigned);
    private Instant now;
    private long nowNanos;
    private SortedTree tree;
    private int outcomesInTree;
    private int bytes;
    private boolean hasWrites;

    /** The latest write of a key, and the place of its transaction in the batch. */
    record Pending(RowWrite write, int writer) {}

    /** @param nowNanos when the group's time was {@code now}, by the clock of deadlines */
    Batch(RowSnapshot snapshot, Instant now, long nowNanos) {
        this.snapshot = snapshot;
        this.now = now;
        this.nowNanos = nowNanos;
        this.tree = snapshot.tree();
    }

    RowSnapshot snapshot() {
        return snapshot;
    }

    Instant now() {
        return now;
    }

    /** A call may join the batch long after its time was read. With that time, the call's timers would run early. */
    void advanceTo(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos - nowNanos);
        if (millis > 0) {
            now = now.plusMillis(millis);
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        }
    }

    Batch emptied() {
        return new Batch(snapshot, now, nowNanos);
    }

    List<Outcome<?>> outcomes() {
        return outcomes;
    }

    NavigableMap<byte[], Pending> pending() {
        return pending;
    }

    boolean hasWrites() {
        return hasWrites;
    }

    /** Only ranges need this tree, so it is made on demand. */
    SortedTree treeWithPending() {
        for (; outcomesInTree < outcomes.size(); outcomesInTree++) {
            for (RowWrite write : outcomes.get(outcomesInTree).transaction().getWritesList()) {
                tree = write.getAppends() ? tree : with(tree, write);
            }
        }
        return tree;
    }

    static SortedTree with(SortedTree tree, RowWrite write) {
        return write.hasValue()
                ? tree.with(write.getKey(), new Versioned(write.getValue(), 0))
                : tree.without(write.getKey().toByteArray());
    }

    /** Returns false if the batch has no room for it. */
    boolean add(Outcome<?> outcome) {
        int size = outcome.transaction().getSerializedSize();
        if (!outcomes.isEmpty() && (outcomes.size() == MAX_TRANSACTIONS || bytes + size > MAX_BYTES)) {
            return false;
        }
        for (RowWrite write : outcome.transaction().getWritesList()) {
            hasWrites = true;
            if (!write.getAppends()) {
                pending.put(write.getKey().toByteArray(), new Pending(write, outcomes.size()));
            }
        }
        bytes += size;
        return outcomes.add(outcome);
    }

    TableBatch toProposal(String proposer, long quotaBytes) {
        TableBatch.Builder batch = TableBatch.newBuilder()
                .setEpoch(snapshot.epoch())
                .setQuotaBytes(quotaBytes)
                .setProposer(proposer);
        outcomes.forEach(outcome -> batch.addTransactions(outcome.transaction()));
        return batch.build();
    }

    /** Judges a batch without writes, which needs no entry. Without an epoch, equal revisions prove nothing. */
    TableResult confirmIn(RowSnapshot later) {
        boolean isSameEpoch = later.epoch() != 0 && later.epoch() == snapshot.epoch();
        TableResult.Builder result = TableResult.newBuilder();
        later.changedReads(outcomes.stream().map(Outcome::transaction).toList())
                .forEach(changed -> result.addVerdicts(
                        isSameEpoch && changed == null ? TableResult.Verdict.COMMITTED : TableResult.Verdict.CONFLICT));
        return result.build();
    }
}
