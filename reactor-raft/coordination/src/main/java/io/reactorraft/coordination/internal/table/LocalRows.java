package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.TableChange;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** A range of a table. Immutable. */
class LocalRows<K, V> implements Rows<K, V> {

    private final TableSchema<K, V> schema;
    private final TableAccess access;
    private final Span span;

    LocalRows(TableSchema<K, V> schema, TableAccess access, Span span) {
        this.schema = schema;
        this.access = access;
        this.span = span;
    }

    final TableSchema<K, V> schema() {
        return schema;
    }

    final TableAccess access() {
        return access;
    }

    final Span span() {
        return span;
    }

    private Span under(Object[] components) {
        return Span.under(schema.prefixOf(components));
    }

    @Override
    public Rows<K, V> within(Object... components) {
        Span under = under(components);
        return new LocalRows<>(schema, access, span.from(under.from()).until(under.until()));
    }

    @Override
    public Rows<K, V> from(Object... components) {
        return new LocalRows<>(schema, access, span.from(under(components).from()));
    }

    @Override
    public Rows<K, V> after(Object... components) {
        return new LocalRows<>(schema, access, span.from(under(components).until()));
    }

    @Override
    public Rows<K, V> before(Object... components) {
        return new LocalRows<>(schema, access, span.until(under(components).from()));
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
        return access.linearizable().publishOn(access.workers().signals()).flatMapMany(rows -> {
            schema.type().requireFit(rows);
            return Flux.fromStream(order.apply(span.in(rows.tree()))).map(entry -> schema.decode(rows, entry));
        });
    }

    @Override
    public Flux<TableChange<K, V>> changes() {
        return access.stream(new LiveRows<>(schema, span, access).changes());
    }

    @Override
    public Flux<TableChange<K, V>> changes(@Nullable String lastId) {
        return access.stream(new LiveRows<>(schema, span, access).changesForRemoteReader(lastId));
    }
}
