package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.proto.KeyColumn;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * A table as this release declares it. If its key has a UUID, the order of its keys is that which the group has recorded, and so is known
 * only with the rows. Thread-safe.
 */
final class DeclaredTable<K, V> {

    private static final Logger LOG = LoggerFactory.getLogger(DeclaredTable.class);

    private final TableAccess access;
    private final Members members;
    private final TableSchema<K, V> usual;
    private final TableSchema<K, V> signed;
    private volatile @Nullable Found<K, V> found;

    private record Found<K, V>(long epoch, TableSchema<K, V> schema) {}

    /** Ends a run that has met a table whose order is open. The transaction runs again once the table is recorded. */
    static final class Unrecorded extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient DeclaredTable<?, ?> table;

        private Unrecorded(DeclaredTable<?, ?> table) {
            super(
                    "the table '" + table.usual.name() + "' is recorded first, and the function runs again",
                    null,
                    false,
                    false);
            this.table = table;
        }

        Mono<?> record() {
            return table.record();
        }
    }

    /** @param schemas makes the schema for an order of UUIDs */
    DeclaredTable(TableAccess access, Members members, Function<KeyColumn.Type, TableSchema<K, V>> schemas) {
        this.access = access;
        this.members = members;
        this.usual = schemas.apply(KeyColumn.Type.UUID);
        this.signed = has(usual.columns(), KeyColumn.Type.UUID) ? schemas.apply(KeyColumn.Type.SIGNED_UUID) : usual;
    }

    private static boolean has(List<KeyColumn> key, KeyColumn.Type type) {
        return key.stream().anyMatch(column -> column.getType() == type);
    }

    /** Returns the schema of a new table, which also has all that does not depend on the order. */
    TableSchema<K, V> usual() {
        return usual;
    }

    /** Returns the schema whose UUIDs sort as signed numbers. */
    TableSchema<K, V> signed() {
        return signed;
    }

    boolean hasTwoOrders() {
        return !usual.equals(signed);
    }

    /** A table that is not recorded is empty in either order. */
    TableSchema<K, V> in(RowSnapshot rows) {
        return Objects.requireNonNullElse(find(rows), usual);
    }

    /** For a transaction, whose reads and writes must name the keys that all others name. */
    TableSchema<K, V> recordedIn(RowSnapshot rows) {
        TableSchema<K, V> schema = find(rows);
        if (schema == null) {
            throw new Unrecorded(this);
        }
        return schema;
    }

    private @Nullable TableSchema<K, V> find(RowSnapshot rows) {
        if (!hasTwoOrders()) {
            return usual;
        }
        Found<K, V> before = found;
        if (before != null && before.epoch == rows.epoch()) {
            return before.schema;
        }
        TableSchema<K, V> schema = find(new RowSource.Committed(rows));
        if (schema != null && rows.epoch() != 0) {
            found = new Found<>(rows.epoch(), schema);
        }
        return schema;
    }

    private @Nullable TableSchema<K, V> find(RowSource rows) {
        List<KeyColumn> key = RowType.recordedKey(rows, usual.all().from());
        return key == null ? null : has(key, KeyColumn.Type.SIGNED_UUID) ? signed : usual;
    }

    /** Emits the schema, after recording the table if its order is open. */
    Mono<TableSchema<K, V>> recorded() {
        return hasTwoOrders() ? record() : Mono.just(usual);
    }

    /** The read comes first, since a replica that lags must not take the group to new rules, which ends the rollback. */
    private Mono<TableSchema<K, V>> record() {
        Mono<TableSchema<K, V>> first = Mono.defer(members::agreeOnSeventhRules)
                .flatMap(isAgreed -> access.<TableSchema<K, V>>transact(attempt -> {
                    TableSchema<K, V> schema = Objects.requireNonNullElse(find(attempt), isAgreed ? usual : signed);
                    schema.type().record(attempt);
                    return schema;
                }))
                .doOnNext(schema -> {
                    if (schema.equals(signed)) {
                        LOG.warn(
                                "The table '{}' begins beside a member of release 0.8, so its UUIDs will always sort as UUID.compareTo"
                                        + " sorts them, and not as their text",
                                schema.name());
                    }
                });
        return Mono.defer(access::linearizable)
                .doOnNext(rows -> in(rows).type().requireFit(rows))
                .mapNotNull(this::find)
                .switchIfEmpty(first);
    }
}
