package io.reactorraft.coordination.internal.rows;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.internal.store.Versioned;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encoded rows at one moment. */
public interface RowSource {

    /** The committed rows below this source, which have the recorded shapes. */
    RowSnapshot snapshot();

    Instant now();

    @Nullable
    ByteString get(byte[] key);

    List<StoreView.Entry> list(Span span, int limit, boolean descending);

    int count(Span span);

    static List<StoreView.Entry> list(TreeRange range, int limit, boolean descending) {
        return (descending ? range.descending() : range.ascending())
                .limit(limit)
                .toList();
    }

    /** The committed rows alone. Nobody notes what is read. */
    interface Unnoted extends RowSource {

        @Override
        default @Nullable ByteString get(byte[] key) {
            Versioned row = snapshot().tree().get(key);
            return row == null ? null : row.value();
        }

        @Override
        default List<StoreView.Entry> list(Span span, int limit, boolean descending) {
            return RowSource.list(span.in(snapshot().tree()), limit, descending);
        }

        @Override
        default int count(Span span) {
            return span.in(snapshot().tree()).count();
        }
    }

    /** The committed rows of one moment. */
    record Committed(RowSnapshot snapshot, Instant now) implements Unnoted {

        /** For readers that do not ask for the time. */
        public Committed(RowSnapshot snapshot) {
            this(snapshot, Instant.EPOCH);
        }
    }
}
