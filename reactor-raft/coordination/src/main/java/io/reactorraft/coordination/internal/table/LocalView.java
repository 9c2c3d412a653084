package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;

/** The typed face of the rows that one function sees. Its methods are for that function's thread. */
class LocalView implements View {

    private static final ScopedValue<LocalView> RUNNING = ScopedValue.newInstance();

    private final RowSource source;
    private volatile boolean isOver;

    LocalView(RowSource source) {
        this.source = source;
    }

    /** Runs the function, and ends the view, so that a write from a later callback fails instead of getting lost. */
    static <T extends LocalView, R> @Nullable R run(T view, Function<? super T, ? extends @Nullable R> function) {
        try {
            R result = ScopedValue.where(RUNNING, view).call(() -> function.apply(view));
            if (result instanceof Publisher<?>) {
                throw new IllegalArgumentException(
                        "the function of a transaction has returned a publisher, which would run"
                                + " outside the transaction: return a value, and continue with flatMap");
            }
            return result;
        } finally {
            ((LocalView) view).isOver = true;
        }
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
    }

    final <K, V> LocalRows<K, V> open(Rows<K, V> rows) {
        requireOpen();
        LocalRows<K, V> local = (LocalRows<K, V>) rows;
        local.schema().type().requireFit(source.snapshot());
        return local;
    }

    @Override
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        TableSchema<K, V> schema = open(table).schema();
        return Optional.ofNullable(source.get(schema.keyOf(key)))
                .map(stored -> schema.type().decode(source.snapshot(), stored));
    }

    @Override
    public <K, V> List<Row<K, V>> first(Rows<K, V> rows, int limit) {
        return list(open(rows), limit, false);
    }

    @Override
    public <K, V> List<Row<K, V>> last(Rows<K, V> rows, int limit) {
        return list(open(rows), limit, true);
    }

    private <K, V> List<Row<K, V>> list(LocalRows<K, V> rows, int limit, boolean descending) {
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative, got " + limit);
        }
        return source.list(rows.span(), limit, descending).stream()
                .map(entry -> rows.schema().decode(source.snapshot(), entry))
                .toList();
    }

    @Override
    public int count(Rows<?, ?> rows) {
        return source.count(open(rows).span());
    }

    @Override
    public Instant now() {
        return source.now();
    }
}
