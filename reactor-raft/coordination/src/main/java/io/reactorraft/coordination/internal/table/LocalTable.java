package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.Table;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A whole table. Immutable. */
final class LocalTable<K, V> extends LocalRows<K, V> implements Table<K, V> {

    LocalTable(DeclaredTable<K, V> table, TableAccess access) {
        super(table, access);
    }

    @Override
    public String name() {
        return table().usual().name();
    }

    @Override
    public Mono<V> get(K key) {
        return access().linearizable().mapNotNull(rows -> {
            TableSchema<K, V> schema = table().in(rows);
            schema.type().requireFit(rows);
            byte[] bytes = schema.keyOf(key);
            Versioned row = rows.tree().get(bytes);
            return row == null ? null : schema.decodeRow(rows, bytes, row.value());
        });
    }

    @Override
    public Mono<Void> put(K key, V row) {
        return access().transact(attempt -> {
            TableSchema<K, V> schema = table().recordedIn(attempt.snapshot());
            schema.put(attempt, schema.keyOf(key), row);
            return null;
        });
    }

    @Override
    public Mono<Boolean> remove(K key) {
        return access().transact(attempt -> {
            TableSchema<K, V> schema = table().recordedIn(attempt.snapshot());
            schema.type().requireFit(attempt.snapshot());
            return attempt.remove(schema.keyOf(key));
        });
    }

    @Override
    public Flux<Optional<V>> watch(K key) {
        return access().stream(Flux.defer(() -> new LiveRows<>(within(key)).row()));
    }
}
