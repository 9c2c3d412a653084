package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.View;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;

/** The typed face of the rows that one function sees. Its methods are for that function's thread. */
class LocalView implements View {

    private static final ScopedValue<LocalView> RUNNING = ScopedValue.newInstance();

    private final RowSource source;
    private final Thread thread = Thread.currentThread();
    private volatile boolean isOver;

    /** Fails the run even if the function catches it. */
    private volatile @Nullable RuntimeException fatal;

    LocalView(RowSource source) {
        this.source = source;
    }

    /** Runs the function, and ends the view, so that a write from a later callback fails instead of getting lost. */
    static <T extends LocalView, R> @Nullable R run(T view, Function<? super T, ? extends @Nullable R> function) {
        LocalView own = view;
        R result;
        try {
            result = ScopedValue.where(RUNNING, view).call(() -> function.apply(view));
        } catch (RuntimeException thrown) {
            throw Objects.requireNonNullElse(own.fatal, thrown);
        } finally {
            own.isOver = true;
        }
        RuntimeException fatal = own.fatal;
        if (fatal != null) {
            throw fatal;
        }
        if (result instanceof Publisher<?>) {
            throw new IllegalArgumentException("the function of a transaction has returned a publisher, which would run"
                    + " outside the transaction: return a value, and continue with flatMap");
        }
        return result;
    }

    /** A publisher that a function makes and drops would do nothing, and its transaction would succeed all the same. */
    static void requireOutsideFunction() {
        if (RUNNING.isBound()) {
            throw new IllegalStateException(
                    "the function of a transaction must use its argument, as in tx.put(table, key, row):"
                            + " the publishers of tables are for use outside transactions");
        }
    }

    final void requireOpen() {
        if (isOver) {
            throw new IllegalStateException("the function of this transaction has returned");
        }
        if (!thread.equals(Thread.currentThread())) {
            throw fail(
                    new IllegalStateException("a transaction is only for the thread of its function, and was used by "
                            + Thread.currentThread().getName() + ": use no parallel stream and no other thread"));
        }
    }

    private RuntimeException fail(RuntimeException cause) {
        fatal = cause;
        return cause;
    }

    final <K, V> TableSchema<K, V> open(Rows<K, V> rows) {
        requireOpen();
        DeclaredTable<K, V> table = ((LocalRows<K, V>) rows).table();
        TableSchema<K, V> schema;
        try {
            schema = source instanceof Attempt ? table.recordedIn(source.snapshot()) : table.in(source.snapshot());
        } catch (DeclaredTable.Unrecorded first) {
            throw fail(first);
        }
        schema.type().requireFit(source.snapshot());
        return schema;
    }

    @Override
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        TableSchema<K, V> schema = open(table);
        byte[] bytes = schema.keyOf(key);
        return Optional.ofNullable(source.get(bytes)).map(stored -> schema.decodeRow(source.snapshot(), bytes, stored));
    }

    @Override
    public <K, V> List<Row<K, V>> first(Rows<K, V> rows, int limit) {
        return list(rows, limit, false);
    }

    @Override
    public <K, V> List<Row<K, V>> last(Rows<K, V> rows, int limit) {
        return list(rows, limit, true);
    }

    private <K, V> List<Row<K, V>> list(Rows<K, V> rows, int limit, boolean descending) {
        TableSchema<K, V> schema = open(rows);
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative, got " + limit);
        }
        return source.list(spanOf(rows), limit, descending).stream()
                .map(entry -> schema.decode(source.snapshot(), entry))
                .toList();
    }

    @Override
    public int count(Rows<?, ?> rows) {
        return source.count(spanOf(rows));
    }

    private <K, V> Span spanOf(Rows<K, V> rows) {
        return ((LocalRows<K, V>) rows).span(open(rows));
    }

    @Override
    public Instant now() {
        return source.now();
    }
}
