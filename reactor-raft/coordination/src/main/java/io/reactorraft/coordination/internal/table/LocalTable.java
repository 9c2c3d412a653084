package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.Table;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A whole table. Immutable. */
final class LocalTable<K, V> extends LocalRows<K, V> implements Table<K, V> {

    LocalTable(TableSchema<K, V> schema, TableAccess access) {
        super(schema, access, schema.all());
    }

    @Override
    public String name() {
        return schema().name();
    }

    @Override
    public Mono<V> get(K key) {
        return access().linearizable().mapNotNull(rows -> {
            schema().type().requireFit(rows);
            Versioned row = rows.tree().get(schema().keyOf(key));
            return row == null ? null : schema().type().decode(rows, row.value());
        });
    }

    @Override
    public Mono<Void> put(K key, V row) {
        return access().transact(attempt -> {
            schema().put(attempt, schema().keyOf(key), row);
            return null;
        });
    }

    @Override
    public Mono<Boolean> remove(K key) {
        return access().transact(attempt -> {
            schema().type().requireFit(attempt.snapshot());
            return attempt.remove(schema().keyOf(key));
        });
    }

    @Override
    public Flux<Optional<V>> watch(K key) {
        return access().stream(
                Flux.defer(() -> new LiveRows<>(schema(), Span.under(schema().keyOf(key)), access()).row()));
    }
}
