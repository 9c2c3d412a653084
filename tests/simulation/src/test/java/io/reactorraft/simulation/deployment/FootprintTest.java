package io.reactorraft.simulation.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Sinks;

/** The count of objects sees the usual leaks, and names the field that keeps them. */
class FootprintTest {

    @Test
    void entriesOfAMapCount() {
        Map<String, List<byte[]>> byId = new HashMap<>();
        Applied<Object> holder = new Applied<>(1, 1, byId);
        int before = sizeOf(holder);

        byId.put("gone", new ArrayList<>(List.of(new byte[160])));

        assertThat(sizeOf(holder)).isGreaterThan(before + 10);
    }

    @Test
    void subscribersThatStayCount() {
        Sinks.Empty<Void> never = Sinks.empty();
        Applied<Object> holder = new Applied<>(1, 1, never);
        int before = sizeOf(holder);

        for (int i = 0; i < 10; i++) {
            never.asMono().subscribe();
        }

        assertThat(sizeOf(holder)).isGreaterThan(before + 10);
    }

    private static int sizeOf(Applied<Object> holder) {
        return Footprint.of(List.of(holder)).getOrDefault("Applied.result", 0);
    }
}
