package io.reactorraft.coordination.internal.commit;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.SpanSet;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.TableTransaction;
import io.reactorraft.coordination.proto.TurnRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One run of a function. It notes what the function reads, and holds back what it writes. Only the function's thread may use it. */
public final class Attempt implements RowSource {

    /** Keys and ranges that a transaction may read, and keys that it may write. */
    public static final int MAX_KEYS = 10_000;

    /** Rows in the ranges of a transaction. Every member visits them again, on the thread that also applies heartbeats of sessions. */
    public static final int MAX_LISTED = 100_000;

    /** What a read or a write takes in the log beside its keys and its value, at most. */
    private static final int FRAME_BYTES = 24;

    private final Batch batch;
    private final NavigableMap<byte[], RowWrite> writes = new TreeMap<>(Arrays::compareUnsigned);
    private final NavigableMap<byte[], Optional<ByteString>> seen = new TreeMap<>(Arrays::compareUnsigned);
    private final SpanSet listedSpans = new SpanSet();
    private final List<RowWrite> appended = new ArrayList<>();
    private final TableTransaction.Builder transaction = TableTransaction.newBuilder();
    private final BitSet after = new BitSet();

    /** The rows with all writes so far. Only ranges need it, so it is made for the first range. */
    private volatile @Nullable SortedTree tree;

    private @Nullable Deque<Runnable> undo;
    private boolean recordsShape;
    private int keysRead;
    private int keysWritten;
    private int bytes;
    private int listed;

    Attempt(Batch batch) {
        this.batch = batch;
    }

    /** Lets go of the rows, because the function may never return. Any thread. */
    void abandon() {
        batch.release();
        tree = null;
    }

    /** Returns the rows below this attempt, without its limits. */
    public RowSource committed() {
        return new Unnoted() {
            @Override
            public RowSnapshot snapshot() {
                return batch.snapshot();
            }

            @Override
            public Instant now() {
                return batch.now();
            }
        };
    }

    /** Returns the rows with the earlier writes of the batch, for a choice that may be wrong. */
    public SortedTree unnotedRows() {
        return batch.treeWithPending();
    }

    public long quotaBytes() {
        return batch.quotaBytes();
    }

    @Override
    public RowSnapshot snapshot() {
        return batch.snapshot();
    }

    @Override
    public Instant now() {
        return batch.now();
    }

    @Override
    public @Nullable ByteString get(byte[] key) {
        RowWrite own = writes.get(key);
        return own != null
                ? valueOf(own)
                : seen.computeIfAbsent(key, this::readFirst).orElse(null);
    }

    private Optional<ByteString> readFirst(byte[] key) {
        Batch.Pending pending = batch.pending().get(key);
        if (pending != null) {
            after.set(pending.writer());
            return Optional.ofNullable(valueOf(pending.write()));
        }
        Versioned row = snapshot().tree().get(key);
        add(RowRead.newBuilder().setKey(wrap(key)).setRevision(row == null ? 0 : row.revision()));
        return Optional.ofNullable(row).map(Versioned::value);
    }

    private static @Nullable ByteString valueOf(RowWrite write) {
        return write.hasValue() ? write.getValue() : null;
    }

    @Override
    public List<StoreView.Entry> list(Span span, int limit, boolean descending) {
        if (limit == 0) {
            return List.of();
        }
        TreeRange range = withWrites(span);
        if (Math.min(range.count(), limit) > MAX_LISTED - listed) {
            throw tooLarge("lists more than " + MAX_LISTED + " rows");
        }
        List<StoreView.Entry> rows = RowSource.list(range, limit, descending);
        listed += rows.size();
        Span read = span;
        if (rows.size() == limit) {
            byte[] last = rows.getLast().key().toByteArray();
            read = descending ? span.from(last) : span.until(Span.next(last));
        }
        // A loop that takes and removes the first row would otherwise have every member visit all removed rows, for
        // each of them.
        Span unread = listedSpans.trim(read);
        if (!unread.isEmpty()) {
            add(readOf(unread).setRevision(unread.in(snapshot().tree()).highestRevision()));
            listedSpans.add(read);
        }
        return rows;
    }

    @Override
    public int count(Span span) {
        add(readOf(span));
        return withWrites(span).count();
    }

    private TreeRange withWrites(Span span) {
        SortedTree current = tree;
        if (current == null) {
            current = batch.treeWithPending();
            for (RowWrite own : writes.values()) {
                current = Batch.with(current, own);
            }
            tree = current;
        }
        return span.in(current);
    }

    /** The condition is on the committed rows. What the batch has written in the range counts by its writers. */
    private RowRead.Builder readOf(Span span) {
        span.in(batch.pending()).values().forEach(pending -> after.set(pending.writer()));
        return RowRead.newBuilder()
                .setKey(wrap(span.from()))
                .setUntil(wrap(span.until()))
                .setCount(span.in(snapshot().tree()).count());
    }

    /** Shapes count against no limit, so that a table's first transaction may be as large as any other. */
    private void add(RowRead.Builder read) {
        if (!Keyspace.SHAPES.has(read.getKey())) {
            if (keysRead == MAX_KEYS) {
                throw tooLarge("reads more than " + MAX_KEYS + " keys");
            }
            grow(FRAME_BYTES + read.getKey().size() + read.getUntil().size());
            keysRead++;
        }
        transaction.addReads(read);
    }

    /** Makes several puts and removals, or none of them if one exceeds a limit. The function may catch that exception, and commit. */
    public void atomically(Runnable change) {
        if (undo != null) {
            change.run();
            return;
        }
        Deque<Runnable> steps = new ArrayDeque<>();
        undo = steps;
        try {
            change.run();
        } catch (RuntimeException refused) {
            steps.reversed().forEach(Runnable::run);
            throw refused;
        } finally {
            undo = null;
        }
    }

    public void put(byte[] key, ByteString value) {
        write(key, RowWrite.newBuilder().setValue(value));
    }

    public void put(byte[] key, ByteString value, Duration timeToLive) {
        write(key, RowWrite.newBuilder().setValue(value).setTtlMillis(timeToLive.toMillis()));
    }

    /** Returns whether the key had a value. */
    public boolean remove(byte[] key) {
        boolean isPresent = get(key) != null;
        if (isPresent) {
            write(key, RowWrite.newBuilder());
        }
        return isPresent;
    }

    /**
     * The key counts as read. So the latest writer of a key in a batch succeeds only if all earlier writers do, and a reader need only name
     * the latest.
     */
    private void write(byte[] key, RowWrite.Builder builder) {
        get(key);
        RowWrite write = builder.setKey(wrap(key)).build();
        RowWrite replaced = writes.get(key);
        SortedTree before = tree;
        if (Keyspace.SHAPES.has(write.getKey())) {
            recordsShape = true;
        } else {
            takeRoom(write, replaced);
            if (undo != null) {
                undo.add(() -> revert(key, write, replaced, before));
            }
        }
        writes.put(key, write);
        if (before != null) {
            tree = Batch.with(before, write);
        }
    }

    private void revert(byte[] key, RowWrite write, @Nullable RowWrite replaced, @Nullable SortedTree before) {
        bytes -= sizeOf(write) - sizeOf(replaced);
        keysWritten -= replaced == null ? 1 : 0;
        writes.compute(key, (_, _) -> replaced);
        tree = before;
    }

    /** Adds a row behind all rows that were appended to this prefix before. No transaction can read it before its commit. */
    public void append(byte[] prefix, ByteString value) {
        RowWrite write = RowWrite.newBuilder()
                .setKey(wrap(prefix))
                .setValue(value)
                .setAppends(true)
                .build();
        takeRoom(write, null);
        appended.add(write);
    }

    private void takeRoom(RowWrite write, @Nullable RowWrite replaced) {
        if (replaced == null && keysWritten == MAX_KEYS) {
            throw tooLarge("writes more than " + MAX_KEYS + " keys");
        }
        grow(sizeOf(write) - sizeOf(replaced));
        keysWritten += replaced == null ? 1 : 0;
    }

    private static int sizeOf(@Nullable RowWrite write) {
        return write == null
                ? 0
                : FRAME_BYTES + write.getKey().size() + write.getValue().size();
    }

    /** Counts bytes against the limit of the transaction. */
    public void grow(int more) {
        if (bytes + more > Transactions.MAX_BYTES) {
            throw tooLarge("has more than " + Transactions.MAX_BYTES + " bytes");
        }
        bytes += more;
    }

    private static RaftException tooLarge(String what) {
        return new RaftException.Rejected("the transaction " + what + ": split it into several");
    }

    private static ByteString wrap(byte[] key) {
        return UnsafeByteOperations.unsafeWrap(key);
    }

    /** Lets the writes exceed the quota. */
    public void ignoreQuota() {
        transaction.setIgnoresQuota(true);
    }

    /**
     * Lets the writes exceed the quota if they fit into this reserve above it. Shapes always fit. The group cannot judge that, so the
     * batches that are under way on other instances may exceed the reserve.
     */
    void useReserve(long reserveBytes) {
        if ((reserveBytes > 0 || recordsShape) && batch.takeRoom(growth(), reserveBytes)) {
            ignoreQuota();
        }
    }

    private long growth() {
        long growth = 0;
        for (Map.Entry<byte[], RowWrite> each : writes.entrySet()) {
            RowWrite write = each.getValue();
            if (!Keyspace.SHAPES.has(write.getKey())) {
                int keyBytes = write.getKey().size();
                growth +=
                        write.hasValue() ? Versioned.weight(keyBytes, write.getValue(), write.getTtlMillis() != 0) : 0;
                growth -= Objects.requireNonNull(seen.get(each.getKey()))
                        .map(old -> Versioned.weight(keyBytes, old, false))
                        .orElse(0L);
            }
        }
        for (RowWrite write : appended) {
            growth += Versioned.weight(write.getKey().size() + RowTable.APPENDED_BYTES, write.getValue(), false);
        }
        return growth;
    }

    void requestTurn(TurnRequest request) {
        transaction.setTurn(request);
    }

    /** The function has thrown. Its reads stay, since they must be confirmed. */
    void discardWrites() {
        writes.clear();
        appended.clear();
    }

    public TableTransaction build() {
        for (int i = after.nextSetBit(0); i >= 0; i = after.nextSetBit(i + 1)) {
            transaction.addAfter(i);
        }
        return transaction.addAllWrites(writes.values()).addAllWrites(appended).build();
    }
}
