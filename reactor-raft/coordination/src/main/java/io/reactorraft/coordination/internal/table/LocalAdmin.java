package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.KeyLayout;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.StreamId;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesStatus;
import java.nio.ByteBuffer;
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
record LocalAdmin(
        TableAccess access, Function<String, @Nullable DeclaredTable<?, ?>> declared, UnreadableRows unreadable)
        implements TablesAdmin {

    /** Even with the longest keys, so many removals fit into a transaction. */
    private static final int REMOVALS_AT_ONCE = 500;

    @Override
    public Mono<TablesStatus> status() {
        return access.localAtOnce()
                .map(rows -> new StatusReader(rows).read(access.quota(), access.conflicts(), unreadable.in(rows)));
    }

    /** A row of an earlier shape is written as this release would write it, since an import takes only whole rows. */
    @Override
    public Flux<StoredRow> export(String table, List<String> from) {
        return RowReader.list(
                access.budget(),
                access.linearizable().publishOn(access.workers().signals()),
                rows -> {
                    List<KeyColumn> columns = columnsOf(rows, table);
                    DeclaredTable<?, ?> own = declared.apply(table);
                    byte[] prefix = Keyspace.ROWS.key(table);
                    return Span.under(prefix)
                            .from(keyOf(table, columns, from, false))
                            .in(rows.tree())
                            .ascending()
                            .map(entry -> () -> {
                                ByteString stored = entry.value().value();
                                return new StoredRow(
                                        KeyBytes.texts(
                                                columns,
                                                entry.key()
                                                        .substring(prefix.length)
                                                        .asReadOnlyByteBuffer()),
                                        own == null
                                                ? RowType.contentOf(stored)
                                                : own.in(rows).type().upToDate(rows, stored));
                            });
                });
    }

    private List<KeyColumn> columnsOf(RowSnapshot rows, String table) {
        DeclaredTable<?, ?> own = declared.apply(table);
        return Optional.ofNullable(RowType.recordedKey(new RowSource.Committed(rows), Keyspace.ROWS.key(table)))
                .or(() -> Optional.ofNullable(own).map(each -> each.usual().columns()))
                .orElseThrow(() -> new IllegalArgumentException("there is no table '" + table + "'"));
    }

    private DeclaredTable<?, ?> requireDeclared(String table) {
        DeclaredTable<?, ?> own = declared.apply(table);
        if (own == null) {
            throw new IllegalArgumentException("this instance declares no table '" + table + "'");
        }
        return own;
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
    public Mono<List<List<String>>> storedKeys(String table, List<List<String>> keys) {
        return Mono.fromSupplier(() -> {
            TableSchema<?, ?> schema = requireDeclared(table).usual();
            int prefixLength = schema.all().from().length;
            return keys.stream()
                    .map(key -> KeyBytes.texts(
                            schema.columns(),
                            ByteBuffer.wrap(storedKey(schema, key)).position(prefixLength)))
                    .toList();
        });
    }

    private static byte[] storedKey(TableSchema<?, ?> schema, List<String> texts) {
        try {
            return schema.normalized(keyOf(schema.name(), schema.columns(), texts, true));
        } catch (ShapeException refused) {
            Throwable root = refused;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            throw new IllegalArgumentException(
                    "the key " + texts + " does not fit the table '" + schema.name() + "': " + root.getMessage(),
                    refused);
        }
    }

    @Override
    public Mono<Void> put(String table, List<StoredRow> rows) {
        return access.transact(attempt -> {
            TableSchema<?, ?> schema = requireDeclared(table).recordedIn(attempt.snapshot());
            rows.forEach(row -> put(attempt, schema, row));
            return null;
        });
    }

    /** The application's classes check the key and the row, so that no operator stores what the application cannot read. */
    private static <V> void put(Attempt attempt, TableSchema<?, V> schema, StoredRow row) {
        byte[] key = storedKey(schema, row.key());
        Codec<V> codec = schema.type().codec();
        ByteBuffer input = row.value().asReadOnlyBuffer();
        V value;
        try {
            value = Objects.requireNonNull(
                    codec instanceof RowCodec<V> strict ? strict.decodeInput(input) : codec.decode(input),
                    "it is null");
        } catch (RuntimeException unfit) {
            throw new IllegalArgumentException(
                    "the row " + row.key() + " does not fit the table '" + schema.name() + "': " + unfit.getMessage(),
                    unfit);
        }
        // This is how a row is repaired. The application's own put would keep the row, for the release that can read
        // it.
        ByteString replaced = attempt.get(key);
        if (replaced != null
                && schema.type().isLater(attempt.snapshot(), replaced)
                && !schema.canRead(attempt.snapshot(), key, replaced)) {
            attempt.remove(key);
        }
        schema.put(attempt, key, value);
    }

    @Override
    public Mono<Boolean> remove(String table, List<String> key) {
        return access.transact(attempt -> {
            attempt.count(Span.under(
                    Keyspace.SHAPES.key(Keyspace.ROWS.key(table)))); // a replica that lags may lack the table
            return attempt.remove(keyOf(table, columnsOf(attempt.snapshot(), table), key, true));
        });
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
