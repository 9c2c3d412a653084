package io.reactorraft.server.http;

import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.Sizes;
import java.util.Map;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/** {@code /v1/settings}: what all replicas depend on. A PUT sets those it names and leaves the others. */
record SettingsRoute(RequestGate gate) {

    private static final int MAX_BYTES = 16 << 10;
    private static final String LEASE_READS = "leaseReads";

    Route route() {
        return new Route("/v1/settings", Map.of("GET", this::get, "PUT", this::put));
    }

    private Mono<Answer> get(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return Operations.settings(replica, exchange.remaining())
                .map(settings -> Answer.json(Documents.settings(settings)));
    }

    private Mono<Answer> put(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return JsonBody.read(exchange, "a settings document", MAX_BYTES)
                .map(SettingsRoute::change)
                .flatMap(change -> Operations.set(replica, change, exchange.remaining()))
                .map(settings -> Answer.json(Documents.settings(settings)));
    }

    private static Operations.ClusterChange change(JsonNode json) {
        if (!json.isObject() || json.isEmpty()) {
            throw Problem.invalid("body", "must be an object with the settings to change");
        }
        SettingsChange.Builder change = SettingsChange.newBuilder();
        json.properties().stream()
                .filter(setting -> !setting.getKey().equals(LEASE_READS))
                .forEach(setting -> set(change, setting.getKey(), setting.getValue()));
        return new Operations.ClusterChange(change.build(), JsonBody.flag(json, LEASE_READS, ""));
    }

    private static void set(SettingsChange.Builder change, String name, JsonNode value) {
        try {
            switch (name) {
                case "version" -> change.setVersion((int) Math.min(Integer.MAX_VALUE, whole(name, value)));
                case "quota" ->
                    change.setQuotaBytes(value.isString() ? Sizes.parse(value.asString()) : whole(name, value));
                case "history" -> change.setHistory(whole(name, value));
                case "idempotencyWindow" ->
                    change.setIdempotencyWindowMillis(
                            Durations.parse(value.asString(value.toString())).toMillis());
                default ->
                    throw Problem.invalid(
                            name,
                            "there is no setting '" + name
                                    + "': version, quota, history, idempotencyWindow, leaseReads");
            }
        } catch (IllegalArgumentException refused) {
            throw Problem.invalid(name, String.valueOf(refused.getMessage()));
        }
    }

    private static long whole(String name, JsonNode value) {
        if (!value.canConvertToLong() || !value.isIntegralNumber() || value.asLong() < 0) {
            throw Problem.invalid(name, "must be a whole number, got " + value);
        }
        return value.asLong();
    }
}
