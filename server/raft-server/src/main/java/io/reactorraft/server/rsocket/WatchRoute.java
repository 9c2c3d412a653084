package io.reactorraft.server.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.KeyFilter;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.store.WatchEvent;
import io.reactorraft.server.store.Watches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import tools.jackson.databind.node.ObjectNode;

/** The route {@code watch}, for one connection. Each change is a payload of its own, unless the client asks for batches. */
record WatchRoute(RequestGate gate, Routes.Client client) {

    /** A batch is put together from changes that are encoded already, so its frame is written here, and not by Jackson. */
    private record Wire(WatchEvent.Encoding change, ByteString opening, ByteString separator, ByteString closing) {}

    private static final Wire JSON = new Wire(
            changed -> DataFormat.JSON.bytes(document(changed)),
            ByteString.copyFromUtf8("{\"events\":["),
            ByteString.copyFromUtf8(","),
            ByteString.copyFromUtf8("]}"));

    /** RFC 8949: a map of one pair, a text of six bytes, an array of indefinite length, and the end of that array. */
    private static final Wire CBOR = new Wire(
            changed -> DataFormat.CBOR.bytes(document(changed)),
            ByteString.fromHex("a166").concat(ByteString.copyFromUtf8("events")).concat(ByteString.fromHex("9f")),
            ByteString.EMPTY,
            ByteString.fromHex("ff"));

    Route route() {
        return new Route.Stream("watch", Reach.BY_PREFIX, call -> watch(Request.of(call, client.data())));
    }

    private Flux<byte[]> watch(Request request) {
        request.only(Set.of("prefix", "from", "batch"));
        Long asked = request.number("from", 1);
        long from = asked == null ? 0 : asked;
        Long batch = request.number("batch", 1);
        ByteString prefix = Operations.prefix(request.text("prefix"));
        KeyFilter shown = request.permit().requireToList(prefix);
        Object address = ConnectionLimit.client(client.connection().remoteAddress());
        Flux<WatchEvent> events = gate.openedForAWatch()
                .flatMapMany(replica -> Operations.checkWatch(replica, from, address)
                        .thenMany(Operations.watch(replica, prefix, shown, from, address, Watches.Delivery.COPIED)));
        return client.connection().paced(events, event -> payloads(event, request.format(), batch));
    }

    private static List<byte[]> payloads(WatchEvent event, DataFormat format, @Nullable Long batch) {
        Wire wire = switch (format) {
            case JSON -> JSON;
            case CBOR -> CBOR;
        };
        List<byte[]> events = switch (event) {
            case WatchEvent.Batch changes -> changes.encoded(wire.change());
            case WatchEvent.Bookmark bookmark ->
                List.of(format.bytes(Json.object().put("event", "bookmark").put("revision", bookmark.revision())));
            case WatchEvent.Lagged lagged ->
                List.of(format.bytes(Json.object().put("event", "lagged").put("resume", lagged.resume())));
        };
        if (batch == null) {
            return events;
        }
        int most = (int) Math.min(batch, events.size());
        List<byte[]> payloads = new ArrayList<>();
        for (int first = 0; first < events.size(); first += most) {
            payloads.add(joined(events.subList(first, Math.min(events.size(), first + most)), wire));
        }
        return payloads;
    }

    private static byte[] joined(List<byte[]> events, Wire wire) {
        int frame = wire.opening().size()
                + (events.size() - 1) * wire.separator().size()
                + wire.closing().size();
        ByteBuffer all = ByteBuffer.allocate(
                frame + events.stream().mapToInt(event -> event.length).sum());
        for (int i = 0; i < events.size(); i++) {
            (i == 0 ? wire.opening() : wire.separator()).copyTo(all);
            all.put(events.get(i));
        }
        wire.closing().copyTo(all);
        return all.array();
    }

    private static ObjectNode document(WatchEvent.Changed changed) {
        return Json.object()
                .put("event", changed.change().isDelete() ? "delete" : "put")
                .setAll(Documents.change(changed));
    }
}
