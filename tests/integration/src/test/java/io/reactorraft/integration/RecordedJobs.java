package io.reactorraft.integration;

import io.reactorraft.coordination.Schedule;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Jobs as the programs in {@code tests/released} run and print them. */
final class RecordedJobs {
    /** The first firing is due at once, and the second never. */
    static final Schedule ONCE = Schedule.fixedRate(Duration.ofDays(36_500), Duration.ZERO);

    private static final ObjectMapper JSON = new ObjectMapper();

    private RecordedJobs() {}

    /** The status goes through text, so that its numbers get the same types as those of a recorded file. */
    static JsonNode document(Object status) {
        return JSON.readTree(JSON.writeValueAsString(status));
    }
}
