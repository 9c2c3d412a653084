package io.reactorraft.client.internal.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.client.Change;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.coordination.ChangeCause;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;

/** One subscription to the changes under a prefix. It knows the next revision, so each new stream begins where the last one ended. */
final class Watch {
    /** In place of the first revision: the server's next. */
    static final long FROM_NOW_ON = 0;

    /** The most events that this client takes in one batch. The server also limits the bytes. */
    private static final int MAX_BATCH_EVENTS = 1_000;

    /** Batches that a watch fetches ahead of its subscriber. */
    private static final int MAX_UNREAD_BATCHES = 8;

    private final String prefix;
    private volatile long next;
    private volatile @Nullable Integer era;

    /** @param more whether the next event belongs to the same transaction */
    record Event(Change<ByteString> change, ChangeCause cause, boolean more) {}

    Watch(String prefix, long from) {
        this.prefix = prefix;
        this.next = from;
    }

    /** The changes that this server tells. A queue that follows must outlast this stream, or {@link #next} would pass unseen changes. */
    Flux<Event> on(Connection connection) {
        Integer before = era;
        if (before != null && before != connection.era()) {
            return Flux.error(
                    new RevisionUnavailableException(
                            "the cluster was restored or forced to begin anew, and may have lost changes that this watch has reported"));
        }
        era = connection.era();
        Document request = new Document().with("prefix", prefix).with("from", next == FROM_NOW_ON ? null : next);
        return connection.stream("watch", request.with("batch", MAX_BATCH_EVENTS))
                .concatMapIterable(batch -> batch.objects("events"), MAX_UNREAD_BATCHES)
                .handle(this::follow);
    }

    private void follow(Document event, SynchronousSink<Event> changes) {
        String kind = event.text("event");
        if (kind.equals("bookmark")) {
            next = Math.max(next, event.number("revision") + 1);
        } else if (kind.equals("lagged")) { // the stream completes next
            next = Math.max(next, event.number("resume"));
        } else if (kind.equals("put") || kind.equals("delete")) {
            long revision = event.number("revision");
            next = revision + 1;
            ByteString value = kind.equals("put") ? event.bytes("value") : null;
            changes.next(
                    new Event(new Change<>(event.text("key"), value, revision), causeOf(event), event.isTrue("more")));
        }
    }

    private static ChangeCause causeOf(Document event) {
        return switch (event.findText("cause").orElse("")) {
            case "expired" -> ChangeCause.EXPIRED;
            case "session-ended" -> ChangeCause.SESSION_ENDED;
            default -> ChangeCause.WRITTEN;
        };
    }
}
