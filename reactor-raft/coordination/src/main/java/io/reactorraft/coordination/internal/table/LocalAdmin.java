package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.proto.StoredShape;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesStatus;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * An operator's requests. Keys are read with the layout that the group has recorded last, so they need no classes.
 *
 * @param declared finds a table of this instance by its name
 */
record LocalAdmin(TableAccess access, Function<String, @Nullable TableSchema<?, ?>> declared, long quotaBytes)
        implements TablesAdmin {

    /** Even with the longest keys, so many removals fit into a transaction. */
    private static final int REMOVALS_AT_ONCE = 500;

    @Override
    public Mono<TablesStatus> status() {
        return access.local().map(rows -> new StatusReader(rows).read(quotaBytes, access.conflicts()));
    }

    @Override
    public Flux<StoredRow> export(String table, List<String> from) {
        return access.linearizable().publishOn(access.workers().signals()).flatMapMany(rows -> {
            List<KeyColumn> columns = columnsOf(rows, table);
            byte[] prefix = Keyspace.ROWS.key(table);
            Span span = Span.under(prefix).from(keyOf(table, columns, from, false));
            return Flux.fromStream(span.in(rows.tree()).ascending()).map(entry -> {
                ByteBuffer key = entry.key().substring(prefix.length).asReadOnlyByteBuffer();
                return new StoredRow(
                        columns.stream()
                                .map(column -> KeyBytes.read(column, key).toString())
                                .toList(),
                        RowType.contentOf(entry.value().value()));
            });
        });
    }

    private List<KeyColumn> columnsOf(RowSnapshot rows, String table) {
        TableSchema<?, ?> own = declared.apply(table);
        return Span.under(Keyspace.SHAPES.key(Keyspace.ROWS.key(table)))
                .in(rows.tree())
                .ascending()
                .map(StoreView.Entry::value)
                .max(Comparator.comparingLong(Versioned::revision))
                .map(latest ->
                        Stored.parse(StoredShape.parser(), latest.value()).getKeyList())
                .or(() -> Optional.ofNullable(own).map(TableSchema::columns))
                .orElseThrow(() -> new IllegalArgumentException("there is no table '" + table + "'"));
    }

    private static byte[] keyOf(String table, List<KeyColumn> columns, List<String> texts, boolean isWhole) {
        if (texts.size() > columns.size() || (isWhole && texts.size() < columns.size())) {
            throw new IllegalArgumentException("the key of the table '" + table + "' has the components "
                    + KeyLayout.describe(columns) + ", got " + texts.size());
        }
        byte[] key = Keyspace.ROWS.key(table);
        for (int i = 0; i < texts.size(); i++) {
            key = KeyBytes.concat(key, KeyBytes.parse(columns.get(i), texts.get(i)));
        }
        return key;
    }

    @Override
    public Mono<Void> put(String table, List<StoredRow> rows) {
        return access.transact(attempt -> {
            TableSchema<?, ?> schema = declared.apply(table);
            if (schema == null) {
                throw new IllegalArgumentException("this instance declares no table '" + table + "'");
            }
            rows.forEach(row -> put(attempt, schema, row));
            return null;
        });
    }

    /** The application's classes check the key and the row, so that no operator stores what the application cannot read. */
    private static <V> void put(Attempt attempt, TableSchema<?, V> schema, StoredRow row) {
        byte[] key = keyOf(schema.name(), schema.columns(), row.key(), true);
        V value;
        try {
            schema.decodeKey(ByteString.copyFrom(key));
            value = Objects.requireNonNull(
                    schema.type().codec() instanceof RowCodec<V> strict
                            ? strict.decodeInput(row.value().asReadOnlyBuffer())
                            : schema.type().codec().decode(row.value().asReadOnlyBuffer()),
                    "it is null");
        } catch (RuntimeException unfit) {
            throw new IllegalArgumentException(
                    "the row " + row.key() + " does not fit the table '" + schema.name() + "': " + unfit.getMessage(),
                    unfit);
        }
        schema.put(attempt, key, value);
    }

    @Override
    public Mono<Boolean> remove(String table, List<String> key) {
        return access.transact(
                attempt -> attempt.remove(keyOf(table, columnsOf(attempt.snapshot(), table), key, true)));
    }

    @Override
    public Mono<Integer> clear(String table) {
        return access.<Integer>transact(attempt -> {
                    columnsOf(attempt.snapshot(), table);
                    List<StoreView.Entry> rows =
                            attempt.list(Span.under(Keyspace.ROWS.key(table)), REMOVALS_AT_ONCE, false);
                    rows.forEach(row -> attempt.remove(row.key().toByteArray()));
                    return rows.size();
                })
                .repeat()
                .takeUntil(removed -> removed < REMOVALS_AT_ONCE)
                .reduce(0, Integer::sum);
    }

    @Override
    public Mono<Boolean> dropTimer(String id) {
        return access.transact(attempt -> Timers.cancel(attempt, id));
    }

    @Override
    public Mono<Boolean> dropEvent(String id) {
        StreamId parsed = StreamId.parse(id);
        return parsed == null ? Mono.just(false) : access.transact(attempt -> attempt.remove(Outbox.keyOf(parsed)));
    }
}
