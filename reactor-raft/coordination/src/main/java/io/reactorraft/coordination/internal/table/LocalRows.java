package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.rows.KeyLayout;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.TableChange;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** A range of a table. Immutable. */
class LocalRows<K, V> implements Rows<K, V> {

    private final DeclaredTable<K, V> table;
    private final TableAccess access;

    /** What all keys begin with, by {@link #within}. */
    private final byte[] prefix;

    private final Span usual;
    private final Span signed;

    LocalRows(DeclaredTable<K, V> table, TableAccess access) {
        this(
                table,
                access,
                table.usual().all().from(),
                table.usual().all(),
                table.usual().all());
    }

    private LocalRows(DeclaredTable<K, V> table, TableAccess access, byte[] prefix, Span usual, Span signed) {
        this.table = table;
        this.access = access;
        this.prefix = prefix;
        this.usual = usual;
        this.signed = signed;
    }

    final DeclaredTable<K, V> table() {
        return table;
    }

    final TableAccess access() {
        return access;
    }

    final Span span(TableSchema<K, V> schema) {
        return schema.equals(table.usual()) ? usual : signed;
    }

    /** @param cut gets the range so far, and the keys that begin with the components */
    private LocalRows<K, V> narrow(Object[] components, boolean isPrefix, BiFunction<Span, Span, Span> cut) {
        byte[] bound = table.usual().prefixOf(components);
        int same = Arrays.mismatch(prefix, bound);
        if (same >= 0 && same < Math.min(prefix.length, bound.length)) {
            throw new IllegalArgumentException("the bound lies outside this range of the table '"
                    + table.usual().name()
                    + "': a bound begins with the first component of the key "
                    + KeyLayout.describe(table.usual().columns())
                    + ", so repeat the components that were given to within");
        }
        Span narrowed = cut.apply(usual, Span.under(bound));
        return new LocalRows<>(
                table,
                access,
                isPrefix && bound.length > prefix.length ? bound : prefix,
                narrowed,
                table.hasTwoOrders()
                        ? cut.apply(signed, Span.under(table.signed().prefixOf(components)))
                        : narrowed);
    }

    @Override
    public LocalRows<K, V> within(Object... components) {
        return narrow(
                components, true, (range, under) -> range.from(under.from()).until(under.until()));
    }

    @Override
    public Rows<K, V> from(Object... components) {
        return narrow(components, false, (range, under) -> range.from(under.from()));
    }

    @Override
    public Rows<K, V> after(Object... components) {
        return narrow(components, false, (range, under) -> range.from(under.until()));
    }

    @Override
    public Rows<K, V> before(Object... components) {
        return narrow(components, false, (range, under) -> range.until(under.from()));
    }

    @Override
    public Flux<Row<K, V>> list() {
        return list(TreeRange::ascending);
    }

    @Override
    public Flux<Row<K, V>> last(int limit) {
        return list(TreeRange::descending).take(limit);
    }

    private Flux<Row<K, V>> list(Function<TreeRange, Stream<StoreView.Entry>> order) {
        return RowReader.list(
                access.budget(),
                access.linearizable().publishOn(access.workers().signals()),
                rows -> {
                    TableSchema<K, V> schema = table.in(rows);
                    schema.type().requireFit(rows);
                    return order.apply(span(schema).in(rows.tree())).map(entry -> () -> schema.decode(rows, entry));
                });
    }

    @Override
    public Flux<TableChange<K, V>> changes() {
        return access.stream(new LiveRows<>(this).changes());
    }

    @Override
    public Flux<TableChange<K, V>> changes(@Nullable String lastId) {
        return access.stream(new LiveRows<>(this).changesForRemoteReader(lastId));
    }
}
