package io.reactorraft.server.http;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.KeyFilter;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code /v1/kv}: the keys under a prefix, a page at a time. The first page says which revision it shows; the next ones ask
 * for that, and a watch goes on behind it.
 */
final class RangeRoute {

    /** A page that has this many bytes of keys and values is closed; it has one entry at least. */
    static final long MAX_BYTES = 4 << 20;

    private RangeRoute() {}

    static Route of(RequestGate gate) {
        return new Route("/v1/kv", Map.of("GET", exchange -> get(gate.pass(), exchange)), Trait.BY_PREFIX);
    }

    private static Mono<Answer> get(Replica replica, Exchange exchange) {
        Query query = exchange.parameters("prefix", "limit", "after", "revision", "consistency", "fold");
        ByteString prefix = Operations.prefix(query.one("prefix"));
        KeyFilter shown = exchange.permit().range(prefix);
        String after = query.one("after");
        int limit = Operations.pageLimit(query.number("limit", 1));
        Operations.At at =
                new Operations.At(Operations.consistency(query.one("consistency")), query.number("revision", 0));
        boolean folds = isTrue(query, "fold");
        return Operations.view(replica, at, exchange.remaining())
                .publishOn(Schedulers.parallel()) // a large page takes a while, and the node's signals must not wait
                .map(view -> view.listing(shown))
                .map(view -> folds
                        ? folded(exchange, FoldedKeys.page(view, prefix, after, limit))
                        : page(exchange, view, prefix, after == null ? null : ByteString.copyFromUtf8(after), limit));
    }

    private static boolean isTrue(Query query, String name) {
        String given = query.one(name, "false");
        if (!given.equals("true") && !given.equals("false")) {
            throw Problem.invalid(name, "must be true or false, got '" + given + "'");
        }
        return given.equals("true");
    }

    private static Answer folded(Exchange exchange, ObjectNode page) {
        Answer answer = Answer.json(page);
        exchange.take(answer.body().size());
        return answer;
    }

    private static Answer page(
            Exchange exchange, StoreView view, ByteString prefix, @Nullable ByteString after, int limit) {
        // The room is taken before the page is made: base64 and all of it at once.
        StoreView.Page page = view.range(prefix, after, limit, MAX_BYTES);
        exchange.take(2 * page.bytes());
        return Answer.json(Documents.page(view.revision(), page));
    }
}
