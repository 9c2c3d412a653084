package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.StreamId;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.TableChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the news of one range into the elements of its stream, which are decoded when they are taken. Immutable. */
final class RangeChanges<K, V> {

    /** A reader that leaves during a reset has dropped its rows, so its earlier id must not be resumed. */
    private static final String NO_RESUMPTION = "reset";

    private static final int RANGE_DOMAIN = 210;

    private final TableSchema<K, V> schema;
    private final Span span;
    private final Supplier<RowSnapshot> latest;

    /** Ends each id. A reader that comes with the id of another range has other rows, and needs a reset. */
    private final String suffix;

    RangeChanges(TableSchema<K, V> schema, Span span, Supplier<RowSnapshot> latest) {
        this.schema = schema;
        this.span = span;
        this.latest = latest;
        this.suffix = "-"
                + Long.toHexString(Digest.of(RANGE_DOMAIN)
                        .add(ByteString.copyFrom(span.from()))
                        .add(ByteString.copyFrom(span.until()))
                        .value());
    }

    /** Returns null unless the text is an id of this range. */
    @Nullable
    StreamId parseId(@Nullable String text) {
        String id = text == null ? "" : text.strip();
        return id.endsWith(suffix) ? StreamId.parse(id.substring(0, id.length() - suffix.length())) : null;
    }

    /** Returns whether the news concerns this range. On the apply thread. */
    boolean addTo(RowReader<TableChange<K, V>> reader, RowFeeds.News news) {
        if (news instanceof RowFeeds.Changed changed) {
            boolean isConcerned = changed.touches(span);
            if (isConcerned) {
                reader.add(changed.changes());
            }
            return isConcerned;
        }
        int removed =
                news instanceof RowFeeds.Resumed resumed ? resumed.removed().size() : 0;
        reader.begin(news.rows(), listing(news), (long) removed * RowReader.REFERENCE_BYTES);
        return true;
    }

    private boolean has(ByteString key) {
        return span.has(key.toByteArray());
    }

    private Stream<Supplier<TableChange<K, V>>> listing(RowFeeds.News start) {
        RowSnapshot rows = start.rows();
        Stream<StoreView.Entry> present = span.in(rows.tree()).ascending();
        Stream<Supplier<TableChange<K, V>>> first = Stream.of(() -> mark(rows, TableChange.Kind.RESET, NO_RESUMPTION));
        if (start instanceof RowFeeds.Resumed resumed) {
            present = present.filter(entry -> entry.value().revision() > resumed.revision());
            first = resumed.removed().stream()
                    .filter(key -> has(key) && rows.tree().get(key.toByteArray()) == null)
                    .map(key -> () -> change(rows, key, null, null));
        }
        return Stream.concat(
                Stream.concat(first, present.map(entry -> () -> change(rows, entry.key(), entry.value(), null))),
                Stream.of(() -> mark(rows, TableChange.Kind.SYNCED, StreamId.of(rows) + suffix)));
    }

    private TableChange<K, V> mark(RowSnapshot rows, TableChange.Kind kind, String id) {
        schema.type().requireFit(rows);
        return new TableChange<>(kind, null, null, id);
    }

    /** Only the last element has an id, so that no reader resumes in the middle of a transaction. */
    List<Supplier<TableChange<K, V>>> of(ReaderBudget.Changes changes) {
        List<Change> own =
                changes.list().stream().filter(change -> has(change.key())).toList();
        List<Supplier<TableChange<K, V>>> elements = new ArrayList<>(own.size());
        for (Change change : own) {
            String id = elements.size() == own.size() - 1 ? changes.id() + suffix : null;
            elements.add(() -> change(latest.get(), change.key(), change.value(), id));
        }
        return elements;
    }

    private TableChange<K, V> change(RowSnapshot rows, ByteString key, @Nullable Versioned value, @Nullable String id) {
        schema.type().requireFit(rows);
        if (value == null) {
            return new TableChange<>(TableChange.Kind.REMOVE, schema.decodeKey(key), null, id);
        }
        Row<K, V> row = schema.decode(rows, new StoreView.Entry(key, value));
        return new TableChange<>(TableChange.Kind.PUT, row.key(), row.value(), id);
    }
}
