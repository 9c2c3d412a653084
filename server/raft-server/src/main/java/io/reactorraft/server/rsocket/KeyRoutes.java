package io.reactorraft.server.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.KeyFilter;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.NumberedWrites;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.api.TransactionDocument;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ObjectNode;

/** The routes of the key-value store, for one connection. */
record KeyRoutes(RequestGate gate, Duration timeout, Routes.Client client) {

    /** A page of a range has at most so many bytes of keys and values, or one entry. */
    static final long MAX_PAGE_BYTES = 256 << 10;

    /** Java clients read this key to learn whether a member answers. It has no value for a caller who may not read it. */
    private static final String PROBED_KEY = "reactor-raft/probe";

    private static final Set<String> OF_A_PUT = fieldsOfAWrite(
            "key", "value", "text", "base64", "ifMatch", "ifNoneMatch", "ttl", "session", "secret", "lock", "fence");
    private static final Set<String> OF_A_DELETE = fieldsOfAWrite("key", "ifMatch", "lock", "fence");
    private static final Set<String> OF_A_TRANSACTION = fieldsOfAWrite("if", "then", "secret");

    private static Set<String> fieldsOfAWrite(String... own) {
        return Stream.concat(Stream.of(own), Stream.of("idempotencyKey", "writer", "number", "settled"))
                .collect(Collectors.toUnmodifiableSet());
    }

    List<Route> routes() {
        DataFormat data = client.data();
        return List.of(
                new WatchRoute(gate, client).route(),
                Route.single("kv.get", Role.READ, Reach.BY_PREFIX, data, this::get),
                Route.single("kv.put", Role.WRITE, Reach.BY_PREFIX, data, this::put),
                Route.single("kv.delete", Role.WRITE, Reach.BY_PREFIX, data, this::delete),
                Route.single("kv.range", Role.READ, Reach.BY_PREFIX, data, this::range),
                Route.single("kv.transaction", Role.WRITE, Reach.BY_PREFIX, data, this::transact),
                new Route.Single("kv.compact", Role.ADMIN, Reach.EVERYTHING, this::compact),
                Route.single("writer.open", Role.WRITE, Reach.BY_PREFIX, data, this::openWriter),
                Route.single("writer.close", Role.WRITE, Reach.BY_PREFIX, data, this::closeWriter));
    }

    private Mono<ObjectNode> get(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of("key", "consistency", "revision"));
        Key key = key(request);
        if (!key.toString().equals(PROBED_KEY)) {
            request.permit().require(Role.READ, key.toString());
        }
        return paced(Operations.view(replica, at(request), timeout)).map(view -> {
            Versioned found = view.get(key);
            if (found == null || !request.permit().sees(key.toString())) {
                throw Operations.noValue(key);
            }
            return Documents.entry(key.bytes(), found);
        });
    }

    /** A client with many reads under way must not be cut off for the answers that wait for it. It would only ask for them again. */
    private <T> Mono<T> paced(Mono<T> read) {
        return client.connection().paced(read.flux()).single();
    }

    private static Operations.At at(Request request) {
        return new Operations.At(Operations.consistency(request.text("consistency")), request.number("revision", 0));
    }

    private Mono<ObjectNode> range(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of("prefix", "after", "limit", "revision", "consistency"));
        ByteString prefix = Operations.prefix(request.text("prefix"));
        KeyFilter shown = request.permit().range(prefix);
        String last = request.text("after");
        ByteString after = last == null ? null : ByteString.copyFromUtf8(last);
        int limit = Operations.pageLimit(request.number("limit", 1));
        return paced(Operations.view(replica, at(request), timeout))
                .map(view -> Documents.page(
                        view.revision(), view.listing(shown).range(prefix, after, limit, MAX_PAGE_BYTES)));
    }

    private Mono<ObjectNode> put(Request request) {
        Replica replica = gate.pass();
        request.only(OF_A_PUT);
        ByteString value = TransactionDocument.value(request, request);
        Command put = Commands.put(key(request), value, condition(request));
        return write(replica, request, TransactionDocument.withOptions(put, request))
                .onErrorMap(Problem.class, Problem::ofSingleWrite)
                .map(Documents::put);
    }

    private Mono<ObjectNode> delete(Request request) {
        Replica replica = gate.pass();
        request.only(OF_A_DELETE);
        Command delete = Commands.delete(key(request), condition(request));
        return write(replica, request, TransactionDocument.withOptions(delete, request))
                .onErrorMap(Problem.class, Problem::ofSingleWrite)
                .map(Documents::deleted);
    }

    private Mono<ObjectNode> transact(Request request) {
        Replica replica = gate.pass();
        request.only(OF_A_TRANSACTION);
        return write(replica, request, TransactionDocument.read(request)).map(Documents::transaction);
    }

    private Mono<byte[]> compact(Call call) {
        Replica replica = gate.pass();
        Request request = Request.of(call, client.data());
        request.only(Set.of("revision"));
        call.permit().log("kv.compact", "requested");
        return Operations.compact(replica, request.number("revision", 0), timeout)
                .map(Documents::compacted)
                .map(request.format()::bytes);
    }

    private static Key key(Request request) {
        return Operations.key(ByteString.copyFromUtf8(request.requiredText("key")));
    }

    private Mono<Result> write(Replica replica, Request request, Command change) {
        return request.permit()
                .change(
                        Operations.once(request.text("idempotencyKey"), change),
                        allowed -> propose(replica, request, allowed));
    }

    /** Only the client that has opened a session may tie keys to the session. */
    private Mono<Result> propose(Replica replica, Request request, Command change) {
        return Operations.checkSession(
                        change,
                        session -> SessionSecret.of(
                                        ByteString.copyFrom(request.bytes("secret", Commands.MAX_VALUE_BYTES)))
                                .owns(replica.sessions(), session),
                        timeout)
                .flatMap(checked -> once(replica, request, checked));
    }

    /** Makes the change once, if the request has a number or an idempotency key. */
    private Mono<Result> once(Replica replica, Request request, Command change) {
        Long settled = request.number("settled", 0);
        if (request.number("writer", 1) == null && request.number("number", 1) == null && settled == null) {
            return Operations.change(replica, change, timeout);
        }
        if (!change.getIdempotencyKey().isEmpty()) {
            throw Problem.invalid("idempotencyKey", "a numbered write takes no idempotency key");
        }
        long writer = request.requiredNumber("writer", 1);
        long number = request.requiredNumber("number", 1);
        if (settled != null && settled >= number) {
            throw Problem.invalid("settled", "must be below number");
        }
        Command numbered = Commands.numbered(writer, number, settled == null ? 0 : settled, change);
        return keepShare(replica, request)
                .then(NumberedWrites.change(replica, numbered, request.permit()::requireWriter, timeout));
    }

    private Mono<Void> keepShare(Replica replica, Request request) {
        return request.permit().writesByPrefix()
                ? NumberedWrites.keepShare(replica, request.permit().caller().id(), timeout)
                : Mono.empty();
    }

    private Mono<ObjectNode> openWriter(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of());
        return keepShare(replica, request)
                .then(NumberedWrites.open(replica, request.permit().caller().id(), timeout))
                .map(writer -> Json.object().put("writer", writer).put("window", Commands.WRITER_WINDOW));
    }

    private Mono<ObjectNode> closeWriter(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of("writer"));
        long writer = request.requiredNumber("writer", 1);
        return NumberedWrites.change(replica, Commands.closeWriter(writer), request.permit()::requireWriter, timeout)
                .map(closed -> Json.object().put("writer", writer));
    }

    /** {@code ifMatch} is a revision, {@code ifNoneMatch} can only be {@code *}. */
    private static Condition condition(Request request) {
        Long revision = request.number("ifMatch", 1);
        String none = request.text("ifNoneMatch");
        if (none != null && !none.equals("*")) {
            throw Problem.invalid("ifNoneMatch", "may say *; nothing else has a meaning for a change");
        }
        if (none != null && revision != null) {
            throw Problem.invalid("ifNoneMatch", "contradicts ifMatch: the two never hold together");
        }
        if (none != null) {
            return Commands.absent();
        }
        return revision == null ? Commands.always() : Commands.revision(List.of(revision));
    }
}
