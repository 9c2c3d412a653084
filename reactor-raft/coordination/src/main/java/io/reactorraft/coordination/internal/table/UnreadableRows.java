package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TablesStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows that this process has failed to read. A row counts until it is replaced or removed. Thread-safe. */
final class UnreadableRows {

    static final int MAX_ROWS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableRows.class);

    private final Map<byte[], Noted> rows = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    private record Noted(String table, int valueHash, String error) {}

    /** Returns the failure. Keys are users' data, so only the status has them, and neither the log nor the exception. */
    ShapeException note(String table, byte[] key, ByteString stored, ShapeException failure) {
        if (rows.isEmpty()) {
            LOG.warn(
                    "The table '{}' has a row that cannot be read. The status of the tables has its key. {}",
                    table,
                    failure.getMessage());
        }
        if (rows.size() < MAX_ROWS || rows.containsKey(key)) {
            rows.put(key, new Noted(table, stored.hashCode(), String.valueOf(failure.getMessage())));
        }
        return failure;
    }

    List<TablesStatus.UnreadableRow> in(RowSource current) {
        List<TablesStatus.UnreadableRow> found = new ArrayList<>();
        rows.forEach((key, noted) -> {
            ByteString stored = current.get(key);
            byte[] prefix = Keyspace.ROWS.key(noted.table);
            List<KeyColumn> columns = RowType.recordedKey(current, prefix);
            if (stored == null || columns == null || stored.hashCode() != noted.valueHash) {
                rows.remove(key, noted);
            } else {
                List<String> texts =
                        KeyBytes.texts(columns, ByteBuffer.wrap(key).position(prefix.length));
                found.add(new TablesStatus.UnreadableRow(noted.table, texts, noted.error));
            }
        });
        return List.copyOf(found);
    }
}
