package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Change;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one subscriber has not taken yet. The group cannot wait for a subscriber, so the backlog keeps only the latest change of each row,
 * and a full backlog turns into a reset. One thread adds, and one thread takes.
 */
final class RowBacklog {

    /** Of the changes that wait, by {@link Change#weight}. */
    static final long MAX_BYTES = 16L << 20;

    private final Span span;
    private final Map<ByteString, Change> changes = new LinkedHashMap<>();
    private RowFeeds.@Nullable News start;
    private StreamId id = new StreamId(0, 0);
    private long bytes;

    /** @param start the listing that comes before the changes, if any */
    record Taken(RowFeeds.@Nullable News start, List<Change> changes, StreamId id) {}

    RowBacklog(Span span) {
        this.span = span;
    }

    /** Returns whether the news concerns this subscriber. */
    synchronized boolean add(RowFeeds.News news) {
        id = StreamId.of(news.rows());
        if (!(news instanceof RowFeeds.Changed changed)) {
            restart(news);
            return true;
        }
        boolean isConcerned = false;
        for (Change change : changed.changes()) {
            if (span.has(change.key().toByteArray())) {
                isConcerned = true;
                // Removed first, because the map would keep the earlier key, which shares its array with the earlier
                // value.
                Change earlier = changes.remove(change.key());
                changes.put(change.key(), change);
                bytes += change.weight() - (earlier == null ? 0 : earlier.weight());
            }
        }
        if (bytes > MAX_BYTES || start instanceof RowFeeds.Whole) {
            restart(new RowFeeds.Whole(news.rows()));
        }
        return isConcerned;
    }

    private void restart(RowFeeds.@Nullable News next) {
        start = next;
        changes.clear();
        bytes = 0;
    }

    synchronized Taken take() {
        Taken taken = new Taken(start, List.copyOf(changes.values()), id);
        restart(null);
        return taken;
    }
}
