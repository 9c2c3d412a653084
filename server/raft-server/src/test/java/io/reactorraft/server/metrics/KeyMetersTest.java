package io.reactorraft.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.cli.SingleServer;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The meters of keys, on a real member. */
@Tag("slow")
class KeyMetersTest {
    @Test
    void keysAreCountedAndADeleteIsNoExpiry(@TempDir Path directory) throws IOException {
        try (SingleServer server = new SingleServer(directory)) {
            long session = server.openSession();
            for (String key : List.of(
                    "a", "a", "b?ttl=1h", "c?ttl=1h", "d?ttl=1s", "e?session=" + session, "f?session=" + session)) {
                server.ask("PUT", "/v1/kv/" + key);
            }
            server.ask("DELETE", "/v1/kv/c");
            server.ask("DELETE", "/v1/sessions/" + session);
            Endpoints member = new Endpoints(server.options);
            List<String> expected = List.of(
                    "raft_kv_keys{group=\"default\"} 2.0",
                    "raft_kv_expiring_keys{group=\"default\"} 1.0",
                    "raft_kv_expired_total{cause=\"ttl\",group=\"default\"} 1.0",
                    "raft_kv_expired_total{cause=\"session\",group=\"default\"} 2.0");
            long deadline = System.nanoTime() + server.options.timeout.toNanos();
            List<String> shown;
            do {
                shown = new String(
                                member.send(Endpoints.Request.get("/metrics")).body(), StandardCharsets.UTF_8)
                        .lines()
                        .toList();
            } while (!shown.containsAll(expected) && System.nanoTime() < deadline);
            assertThat(shown).containsAll(expected);
        }
    }
}
