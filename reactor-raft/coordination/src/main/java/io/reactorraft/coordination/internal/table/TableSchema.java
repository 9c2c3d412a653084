package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.KeyLayout;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.ShapeException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A table's name and classes, and the conversion of its rows. Thread-safe. */
final class TableSchema<K, V> {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");

    private final String name;
    private final List<Class<?>> classes;
    private final byte[] prefix;
    private final KeyLayout<K> layout;
    private final RowType<V> type;
    private final UnreadableRows unreadable;

    TableSchema(
            String name,
            Class<K> keyType,
            KeyColumn.Type uuids,
            Class<V> rowType,
            Codec<V> codec,
            StoredNames names,
            UnreadableRows unreadable) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a table has 1 to 128 letters, digits, dots, hyphens and underscores, got '" + name
                            + "'");
        }
        this.name = name;
        this.classes = List.of(keyType, rowType);
        this.prefix = Keyspace.ROWS.key(name);
        this.layout = new KeyLayout<>(keyType, uuids);
        this.unreadable = unreadable;
        this.type = new RowType<>(
                prefix,
                "the table '" + name + "' (" + rowType.getName() + ")",
                codec,
                layout.columns(),
                names.declare(Keyspace.ROWS, name));
    }

    String name() {
        return name;
    }

    /** Returns the classes of the keys and of the rows. */
    List<Class<?>> classes() {
        return classes;
    }

    Class<?> rowClass() {
        return classes.getLast();
    }

    RowType<V> type() {
        return type;
    }

    List<KeyColumn> columns() {
        return layout.columns();
    }

    Span all() {
        return Span.under(prefix);
    }

    byte[] keyOf(K key) {
        return requireLength(layout.append(prefix, key));
    }

    byte[] prefixOf(@Nullable Object[] components) {
        return requireLength(layout.appendLeading(prefix, components));
    }

    private byte[] requireLength(byte[] key) {
        int length = key.length - prefix.length;
        if (length > Key.MAX_BYTES) {
            throw new RaftException.Rejected(
                    "a key of the table '" + name + "' has " + length + " bytes, and may have " + Key.MAX_BYTES);
        }
        return key;
    }

    /** Returns the key that the application's class makes of an operator's key. */
    byte[] normalized(byte[] key) {
        return keyOf(layout.read(ByteBuffer.wrap(key).position(prefix.length)));
    }

    K decodeKey(ByteString key) {
        return layout.readExactly(key.substring(prefix.length).asReadOnlyByteBuffer());
    }

    Row<K, V> decode(RowSnapshot rows, StoreView.Entry entry) {
        ByteString stored = entry.value().value();
        try {
            return new Row<>(decodeKey(entry.key()), type.decode(rows, stored));
        } catch (ShapeException unfit) {
            throw unreadable.note(name, entry.key().toByteArray(), stored, unfit);
        }
    }

    V decodeRow(RowSnapshot rows, byte[] key, ByteString stored) {
        try {
            return type.decode(rows, stored);
        } catch (ShapeException unfit) {
            throw unreadable.note(name, key, stored, unfit);
        }
    }

    boolean canRead(RowSnapshot rows, byte[] key, ByteString stored) {
        try {
            decode(rows, new StoreView.Entry(ByteString.copyFrom(key), new Versioned(stored, 0)));
            return true;
        } catch (ShapeException noted) {
            return false;
        }
    }

    /**
     * Shapes cannot tell what a constructor or a migration refuses. So a new shape must read every row before it is recorded. A rollback
     * must start, so there a row that cannot be read only raises its alarm.
     */
    void requireReadable(RowSnapshot rows) {
        if (!type.isRecorded(rows)) {
            all().in(rows.tree()).ascending().forEach(entry -> decode(rows, entry));
        } else if (type.isOutdated(rows)) {
            Iterator<StoreView.Entry> entries =
                    all().in(rows.tree()).ascending().iterator();
            for (int found = 0; found < UnreadableRows.MAX_ROWS && entries.hasNext(); ) {
                StoreView.Entry entry = entries.next();
                ByteString stored = entry.value().value();
                found +=
                        type.isLater(rows, stored) && !canRead(rows, entry.key().toByteArray(), stored) ? 1 : 0;
            }
        }
    }

    void put(Attempt attempt, byte[] key, V row) {
        attempt.put(requireLength(key), type.encode(attempt, row, attempt.get(key)));
    }
}
