package io.reactorraft.server.http;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.serving.ClientSessions.Kind;
import io.reactorraft.coordination.internal.serving.ClientSessions.Session;
import io.reactorraft.coordination.internal.serving.SessionLists;
import io.reactorraft.coordination.internal.serving.SessionLists.HeldName;
import io.reactorraft.coordination.internal.serving.SessionLists.ListedJob;
import io.reactorraft.coordination.internal.serving.SessionLists.ListedSession;
import io.reactorraft.coordination.internal.serving.SessionLists.Page;
import io.reactorraft.coordination.internal.store.PathRule;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.LockAnswers;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.text.Durations;
import java.util.Objects;
import java.util.function.BiConsumer;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The lists of sessions, locks, leaderships and jobs, a page at a time. Each page shows the state of its own moment. */
record ListRoutes(RequestGate gate) {

    /** What an item with long names takes while its page is written, about. */
    private static final int ITEM_BYTES = 2 << 10;

    Mono<Answer> sessions(Exchange exchange) {
        SessionLists lists = gate.pass().sessions().lists();
        Query query = query(exchange);
        long after = Objects.requireNonNullElse(query.number("after", 0), 0L);
        Mono<Page<ListedSession>> page =
                lists.sessions(exchange.permit()::seesSession, filter(query), after, limit(query), consistency(query));
        return answer(exchange, page, "sessions", ListRoutes::describe);
    }

    Mono<Answer> session(Exchange exchange, long id) {
        Mono<Session> read = exchange.pass(gate).sessions().session(id, Consistency.LINEARIZABLE);
        return LockAnswers.within(exchange.remaining(), read, "the read")
                .switchIfEmpty(
                        Mono.error(() -> Problem.at(ProblemType.SESSION_ENDED, "session", "the session is not open")))
                .map(found -> {
                    if (!exchange.permit().seesSession(found.client(), found.caller())) {
                        throw exchange.permit().refuseSession("session " + id);
                    }
                    return Answer.json(describe(
                            Json.object(), new ListedSession(id, found.client(), found.time(), found.requests())));
                });
    }

    private static ObjectNode describe(ObjectNode item, ListedSession session) {
        return item.put("session", session.id())
                .put("client", session.client())
                .put("time", Durations.text(session.time()))
                .put("requests", session.requests());
    }

    Mono<Answer> names(Exchange exchange, Kind kind) {
        SessionLists lists = gate.pass().sessions().lists();
        Query query = query(exchange);
        String prefix = query.one("prefix", "");
        Mono<Page<HeldName>> page = lists.names(
                        exchange.permit()::sees,
                        kind,
                        filter(query),
                        query.one("after", ""),
                        limit(query),
                        consistency(query))
                .doOnNext(found -> {
                    if (found.total() == 0 && prefix.startsWith("/")) { // old data may hold such a name
                        throw Problem.invalid("prefix", "a name must not " + PathRule.faultOfBeginning(prefix));
                    }
                });
        return answer(exchange, page, kind == Kind.LOCK ? "locks" : "leaderships", ListRoutes::describeHeld);
    }

    private static void describeHeld(ObjectNode item, HeldName held) {
        item.put("name", held.name())
                .put("fence", held.fence())
                .put("client", held.owner().client())
                .put("session", held.owner().session())
                .put("request", held.owner().request())
                .put("waitingCount", held.waitingCount());
        if (held.endsWithin() != null) {
            item.put("freed", true).put("endsWithin", Durations.text(held.endsWithin()));
        }
    }

    Mono<Answer> jobs(Exchange exchange) {
        SessionLists lists = gate.pass().sessions().lists();
        Query query = query(exchange);
        Mono<Page<ListedJob>> page = lists.jobs(
                exchange.permit()::sees, filter(query), query.one("after", ""), limit(query), consistency(query));
        return answer(exchange, page, "jobs", JobRoutes::describe);
    }

    private static Query query(Exchange exchange) {
        return exchange.parameters("prefix", "search", "after", "limit", "consistency");
    }

    private static SessionLists.Filter filter(Query query) {
        return new SessionLists.Filter(query.one("prefix", ""), query.one("search", ""));
    }

    private static int limit(Query query) {
        return Operations.pageLimit(query.number("limit", 1));
    }

    private static Consistency consistency(Query query) {
        return Operations.consistency(query.one("consistency"));
    }

    private static <T> Mono<Answer> answer(
            Exchange exchange, Mono<Page<T>> read, String field, BiConsumer<ObjectNode, T> write) {
        return LockAnswers.within(exchange.remaining(), read, "the read")
                .publishOn(Schedulers.parallel()) // the node's signals must not wait for a large page
                .map(page -> {
                    exchange.take((long) ITEM_BYTES * page.items().size());
                    ObjectNode body = Json.object();
                    ArrayNode items = body.putArray(field);
                    page.items().forEach(item -> write.accept(items.addObject(), item));
                    return Answer.json(body.put("total", page.total()).put("more", page.more()));
                });
    }
}
