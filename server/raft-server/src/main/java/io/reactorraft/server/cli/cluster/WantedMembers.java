package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;

/**
 * The members that are expected at the end of a change which the cluster completes by itself.
 *
 * @param members as documents: {@code id}, and {@code address} and {@code learner} where they matter
 * @param alone whether there is to be nobody else
 */
record WantedMembers(List<JsonNode> members, boolean alone) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final long TELL_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    WantedMembers {
        members = List.copyOf(members);
    }

    /**
     * Looks at the members until they are like this, and answers them; says now and then what is missing. Asks for nothing:
     * others may have changed their minds meanwhile.
     *
     * @param unknown what to fail with where it has not come about by {@code deadlineNanos}
     */
    JsonNode await(Endpoints endpoints, long deadlineNanos, RequestFailedException unknown, PrintStream err)
            throws IOException {
        long tellNanos = System.nanoTime();
        while (true) {
            long now = System.nanoTime();
            if (now - deadlineNanos >= 0) {
                throw unknown;
            }
            JsonNode listed = listed(endpoints, Duration.ofNanos(deadlineNanos - now), unknown);
            String missing = missing(listed);
            if (missing.isEmpty()) {
                return listed;
            }
            if (now - tellNanos >= 0) {
                tellNanos = now + TELL_EVERY_NANOS;
                err.println("not done yet: " + missing);
            }
            Endpoints.pause(POLL_INTERVAL);
        }
    }

    private static JsonNode listed(Endpoints endpoints, Duration left, RequestFailedException unknown)
            throws IOException {
        try {
            return Json.parse(
                    endpoints.send(Endpoints.Request.get("/v1/members"), left).body());
        } catch (RequestFailedException nobodyAnswers) {
            throw unknown;
        }
    }

    /** What is not yet as it should be; empty: nothing. */
    String missing(JsonNode listed) {
        Map<String, JsonNode> others = new LinkedHashMap<>();
        listed.path("members").forEach(each -> others.put(each.path("id").asString(), each));
        StringJoiner missing = new StringJoiner(", ");
        for (JsonNode each : members) {
            String id = each.path("id").asString();
            JsonNode known = others.remove(id);
            if (known == null) {
                missing.add(id + " is no member yet");
            } else if (each.has("address") && !each.path("address").equals(known.path("address"))) {
                missing.add(id + " is still known at " + known.path("address").asString());
            } else if (each.has("learner") && !each.path("learner").equals(known.path("learner"))) {
                missing.add(id + (known.path("learner").asBoolean() ? " has no vote yet" : " still has its vote"));
            }
        }
        if (alone) {
            others.keySet().forEach(id -> missing.add(id + " is still a member"));
        }
        return missing.toString();
    }
}
