package io.reactorraft.coordination.internal.commit;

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
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that share one log entry. Each function sees the snapshot, and the writes of the functions before it. So a hot row takes
 * one entry for many transactions. Only the thread that runs the functions changes it.
 */
final class Batch {

    static final int MAX_TRANSACTIONS = 1_000;

    /** A larger transaction has an entry to itself. */
    static final int MAX_BYTES = 256 << 10;

    private final long epoch;
    private final long quotaBytes;
    private final long rowBytes;
    private final List<Outcome<?>> outcomes = new ArrayList<>();
    private final NavigableMap<byte[], Pending> pending = new TreeMap<>(Arrays::compareUnsigned);
    private volatile @Nullable RowSnapshot snapshot;
    private volatile @Nullable SortedTree tree;
    private Instant now;
    private long nowNanos;
    private int outcomesInTree;
    private int bytes;
    private long reservedBytes;
    private boolean hasWrites;

    /** The latest write of a key, and the place of its transaction in the batch. */
    record Pending(RowWrite write, int writer) {}

    /** @param nowNanos when the group's time was {@code now}, by the clock of deadlines */
    Batch(RowSnapshot snapshot, long quotaBytes, Instant now, long nowNanos) {
        this.snapshot = snapshot;
        this.epoch = snapshot.epoch();
        this.quotaBytes = quotaBytes;
        this.rowBytes = snapshot.tree().bytes();
        this.now = now;
        this.nowNanos = nowNanos;
    }

    RowSnapshot snapshot() {
        RowSnapshot rows = snapshot;
        if (rows == null) {
            throw new IllegalStateException("this transaction was given up, because its function took too long");
        }
        return rows;
    }

    /** Lets go of the rows, which a function that never returns would keep in the heap. Any thread. */
    void release() {
        snapshot = null;
        tree = null;
    }

    long rowBytes() {
        return rowBytes;
    }

    long quotaBytes() {
        return quotaBytes;
    }

    /** Returns whether the rows may grow by so much, if they may take this reserve beyond the quota. */
    boolean takeRoom(long growth, long reserveBytes) {
        boolean fits = growth <= Math.max(0, quotaBytes - rowBytes - reservedBytes + reserveBytes);
        reservedBytes += fits ? Math.max(0, growth) : 0;
        return fits;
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
        return new Batch(snapshot(), quotaBytes, now, nowNanos);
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
        SortedTree current = Objects.requireNonNullElse(tree, snapshot().tree());
        for (; outcomesInTree < outcomes.size(); outcomesInTree++) {
            for (RowWrite write : outcomes.get(outcomesInTree).transaction().getWritesList()) {
                current = write.getAppends() ? current : with(current, write);
            }
        }
        tree = current;
        return current;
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

    TableBatch toProposal(String proposer) {
        TableBatch.Builder batch = TableBatch.newBuilder()
                .setEpoch(epoch)
                .setQuotaBytes(quotaBytes)
                .setProposer(proposer);
        outcomes.forEach(outcome -> batch.addTransactions(outcome.transaction()));
        return batch.build();
    }

    /** Judges a batch without writes, which needs no entry. Without an epoch, equal revisions prove nothing. */
    TableResult confirmIn(RowSnapshot later) {
        boolean isSameEpoch = later.epoch() != 0 && later.epoch() == epoch;
        TableResult.Builder result = TableResult.newBuilder();
        later.changedReads(outcomes.stream().map(Outcome::transaction).toList())
                .forEach(changed -> result.addVerdicts(
                        isSameEpoch && changed == null ? TableResult.Verdict.COMMITTED : TableResult.Verdict.CONFLICT));
        return result.build();
    }
}
