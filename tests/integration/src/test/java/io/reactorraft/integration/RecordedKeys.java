package io.reactorraft.integration;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The keys of a release's recorded cluster, as they have to be today. Lifetimes have continued since the recording.
 *
 * @param alive the entries without a deadline, or with one that has not passed
 * @param due the keys whose deadline has passed
 * @param revision the store's revision once the due keys are deleted
 */
record RecordedKeys(List<JsonNode> alive, List<String> due, long revision) {

    static RecordedKeys of(Released released) {
        JsonNode recorded = MemberProcesses.read(released.file("kv.json"));
        List<JsonNode> alive = new ArrayList<>();
        List<String> due = new ArrayList<>();
        for (JsonNode entry : recorded.path("entries")) {
            if (entry.hasNonNull("expiresAt")
                    && Instant.parse(entry.path("expiresAt").asString()).isBefore(Instant.now())) {
                due.add(entry.path("key").asString());
            } else {
                alive.add(entry);
            }
        }
        return new RecordedKeys(alive, due, recorded.path("revision").asLong() + due.size());
    }

    /** Waits until the leader has deleted the due keys, and answers all entries of this member. */
    JsonNode awaitExpiry(MemberProcesses members, String id) {
        KeyClient client = new KeyClient(members, id);
        due.forEach(key ->
                members.await("the expiry of " + key, () -> client.read(key).status() == 404));
        return members.get(id, "/v1/kv?limit=1000");
    }
}
