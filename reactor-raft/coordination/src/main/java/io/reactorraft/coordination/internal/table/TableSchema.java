package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.table.Row;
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

    TableSchema(String name, Class<K> keyType, Class<V> rowType, Codec<V> codec) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a table has 1 to 128 letters, digits, dots, hyphens and underscores, got '" + name
                            + "'");
        }
        this.name = name;
        this.classes = List.of(keyType, rowType);
        this.prefix = Keyspace.ROWS.key(name);
        this.layout = new KeyLayout<>(keyType);
        this.type =
                new RowType<>(prefix, "the table '" + name + "' (" + rowType.getName() + ")", codec, layout.columns());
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

    K decodeKey(ByteString key) {
        return layout.read(key.substring(prefix.length).asReadOnlyByteBuffer());
    }

    Row<K, V> decode(RowSnapshot rows, StoreView.Entry entry) {
        return new Row<>(decodeKey(entry.key()), type.decode(rows, entry.value().value()));
    }

    /** Shapes cannot tell what a constructor or a migration refuses. So a new shape must read every row before it is recorded. */
    void requireReadable(RowSnapshot rows) {
        if (!type.isRecorded(rows)) {
            all().in(rows.tree()).ascending().forEach(entry -> decode(rows, entry));
        }
    }

    void put(Attempt attempt, byte[] key, V row) {
        attempt.put(requireLength(key), type.encode(attempt, row, attempt.get(key)));
    }
}
