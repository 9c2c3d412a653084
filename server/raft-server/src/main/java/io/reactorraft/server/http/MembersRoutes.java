package io.reactorraft.server.http;

import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/**
 * {@code /v1/members} and {@code /v1/leadership/transfer}: who belongs to the cluster, and who leads it. Any member may be
 * asked; whatever is asked may be asked again.
 */
record MembersRoutes(RequestGate gate) {

    private static final int MAX_BYTES = 64 << 10;
    private static final String ONE = "/v1/members/";

    /** The last three are shown, and so may be sent back; they change nothing. */
    private static final List<String> MEMBER_FIELDS =
            List.of("id", "address", "learner", "voter", "http", "dataId", "leaderPriority");

    List<Route> routes() {
        return List.of(
                new Route(
                        "/v1/members",
                        Map.of("GET", this::get, "POST", this::add, "PUT", this::reconcile),
                        Trait.BY_PREFIX),
                new Route(ONE, Map.of("DELETE", this::remove, "POST", this::promoteOrReplace)),
                new Route("/v1/leadership/transfer", Map.of("POST", this::transfer)));
    }

    private Mono<Answer> get(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return Mono.just(shown(replica, replica.node().membership().members()));
    }

    private Mono<Answer> add(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return JsonBody.read(exchange, "a member", MAX_BYTES)
                .map(body -> member(body, ""))
                .flatMap(member -> change(exchange, replica, members -> members.add(member)));
    }

    private Mono<Answer> reconcile(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return JsonBody.read(exchange, "a list of members", MAX_BYTES)
                .map(MembersRoutes::members)
                .flatMap(target -> change(exchange, replica, members -> members.reconcile(target)));
    }

    private Mono<Answer> remove(Exchange exchange) {
        Replica replica = gate.pass();
        Query query = exchange.parameters("dataId");
        String id = exchange.path().substring(ONE.length());
        requireId(id);
        String dataId = hexadecimal(query.one("dataId"));
        return change(exchange, replica, members -> dataId.isEmpty() ? members.remove(id) : members.remove(id, dataId));
    }

    private Mono<Answer> promoteOrReplace(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        JsonBody.refuseOtherPages(exchange);
        String[] parts = exchange.path().substring(ONE.length()).split("/", 2);
        String id = parts[0];
        requireId(id);
        return switch (parts.length < 2 ? "" : parts[1]) {
            case "promote" -> change(exchange, replica, members -> members.promote(id));
            case "replace" ->
                lostDisk(exchange)
                        .flatMap(dataId -> change(
                                exchange,
                                replica,
                                members -> dataId.isEmpty() ? members.replace(id) : members.replace(id, dataId)));
            default -> throw exchange.notFound();
        };
    }

    /** The data directory that is to be replaced; empty: the one that the member is known by now. */
    private static Mono<String> lostDisk(Exchange exchange) {
        if (!exchange.hasBody()) {
            return Mono.just("");
        }
        return JsonBody.read(exchange, "a data directory", MAX_BYTES).map(body -> {
            requireObject(body, "an object with dataId");
            JsonBody.only(body, "", List.of("dataId"));
            return hexadecimal(JsonBody.text(body, "dataId"));
        });
    }

    private static String hexadecimal(@Nullable String dataId) {
        if (dataId != null && !dataId.matches("([0-9a-fA-F]{2}){1,64}")) {
            throw Problem.invalid("dataId", "is hexadecimal, as the list of members shows it");
        }
        return dataId == null ? "" : dataId;
    }

    private Mono<Answer> transfer(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return JsonBody.read(exchange, "a transfer", MAX_BYTES)
                .map(body -> {
                    JsonBody.only(body, "", List.of("to"));
                    return required(body, "to", "");
                })
                .flatMap(to -> Operations.transfer(replica, to, exchange.remaining()))
                .map(leadership -> Answer.json(Documents.leadership(leadership)));
    }

    private static Mono<Answer> change(
            Exchange exchange, Replica replica, Function<Membership, Mono<List<Member>>> change) {
        Membership membership = replica.node().membership();
        return Operations.change(change.apply(membership), exchange.remaining())
                .map(members -> shown(replica, members));
    }

    private static Answer shown(Replica replica, List<Member> members) {
        return Answer.json(Documents.members(
                members,
                replica.node().membership()::dataId,
                replica.node().status().peers()));
    }

    private static List<Member> members(JsonNode body) {
        JsonBody.only(body, "", List.of("members"));
        JsonNode list = body.isObject() ? body.path("members") : body;
        if (!list.isArray() || list.isEmpty()) {
            throw Problem.invalid("body", "must be a list of members, each with id and address");
        }
        List<Member> members = new ArrayList<>();
        for (JsonNode each : list) {
            members.add(member(each, "members[" + members.size() + "]."));
        }
        return members;
    }

    private static Member member(JsonNode body, String where) {
        requireObject(body, "an object with id, address and learner");
        JsonBody.only(body, where, MEMBER_FIELDS);
        String id = required(body, "id", where);
        requireId(id);
        String address = required(body, "address", where);
        Boolean learner = JsonBody.flag(body, "learner", where);
        Boolean voter = JsonBody.flag(body, "voter", where);
        if (learner != null && learner.equals(voter)) {
            throw Problem.invalid(where + "voter", "contradicts learner: a member is one or the other");
        }
        boolean learns = Boolean.TRUE.equals(learner) || Boolean.FALSE.equals(voter);
        return Problem.checked(where + "address", () -> new Member(id, address, learns, Map.of()));
    }

    private static void requireObject(JsonNode body, String what) {
        if (!body.isObject()) {
            throw Problem.invalid("body", "must be " + what);
        }
    }

    private static String required(JsonNode body, String name, String where) {
        @Nullable String text = JsonBody.text(body, name);
        if (text == null) {
            throw Problem.invalid(where + name, "is missing");
        }
        return text;
    }

    private static void requireId(String id) {
        if (!id.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw Problem.invalid("id", "is 1 to 64 letters, digits, dots, dashes or underscores");
        }
    }
}
