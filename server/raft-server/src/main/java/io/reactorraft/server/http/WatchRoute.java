package io.reactorraft.server.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyFilter;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import io.reactorraft.server.store.WatchEvent;
import io.reactorraft.server.store.Watches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code /v1/watch}: changes under a prefix as server-sent events, each with its revision as id, so that a browser which
 * comes back resumes by itself. Paced by the connection: what is not yet written has not been asked for.
 */
record WatchRoute(RequestGate gate, EventStream.Settings streams) {

    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final WatchEvent.Encoding ENCODING = WatchRoute::encode;

    Route route() {
        return new Route("/v1/watch", Map.of("GET", this::get), Trait.BY_PREFIX);
    }

    private Mono<? extends Reply> get(Exchange exchange) {
        Query query = exchange.parameters("prefix", "from");
        ByteString prefix = Operations.prefix(query.one("prefix"));
        KeyFilter shown = exchange.permit().requireToList(prefix);
        Long asked = query.number("from", 1);
        Long last = lastEventId(exchange);
        long from = last != null ? last + 1 : asked != null ? asked : 0;
        Object client = exchange.client();
        Flux<WatchEvent> events = gate.openedForAWatch()
                .flatMapMany(
                        replica -> Operations.watch(replica, prefix, shown, from, client, Watches.Delivery.SLICED));
        Reply stream = new EventStream<>(events, WatchRoute::event, streams);
        Replica replica = gate.running();
        // 200 at once, recovered or not: a browser gives up on a stream that answers anything else. 410 is meant to.
        return replica == null
                ? Mono.just(stream)
                : Operations.checkWatch(replica, from, client).thenReturn(stream);
    }

    private static @Nullable Long lastEventId(Exchange exchange) {
        List<String> given = exchange.header(LAST_EVENT_ID);
        if (given.isEmpty() || given.get(0).isEmpty()) {
            return null;
        }
        return Query.number(LAST_EVENT_ID, given.get(0), 0);
    }

    private static ByteString event(WatchEvent event) {
        return switch (event) {
            case WatchEvent.Batch batch -> joined(batch.encoded(ENCODING));
            case WatchEvent.Bookmark bookmark -> ByteString.copyFromUtf8("id: " + bookmark.revision() + "\n\n");
            case WatchEvent.Lagged lagged ->
                ByteString.copyFromUtf8("event: lagged\ndata: {\"resume\":" + lagged.resume() + "}\n\n");
        };
    }

    /** A batch is one write. The client sees ordinary events. */
    private static ByteString joined(List<byte[]> events) {
        if (events.size() == 1) {
            return UnsafeByteOperations.unsafeWrap(events.get(0)); // a large value is not copied for each watcher
        }
        ByteBuffer all = ByteBuffer.allocate(
                events.stream().mapToInt(event -> event.length).sum());
        events.forEach(all::put);
        return UnsafeByteOperations.unsafeWrap(all.array());
    }

    private static byte[] encode(WatchEvent.Changed changed) {
        Change change = changed.change();
        String head = "id: " + change.revision() + "\nevent: " + (change.isDelete() ? "delete" : "put") + "\n";
        return ByteString.copyFromUtf8(head)
                .concat(EventStream.event(Json.bytes(Documents.change(changed))))
                .toByteArray();
    }
}
