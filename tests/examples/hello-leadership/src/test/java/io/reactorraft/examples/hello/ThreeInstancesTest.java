package io.reactorraft.examples.hello;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.util.retry.Retry;

/** Three processes of the executable jar, as the example's page starts them. */
@Tag("campaign")
class ThreeInstancesTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    /** A member that has no entry of a leader yet cannot help to elect the next one. On a busy machine looks take longer, too. */
    private static final int LOOKS = 20;

    @TempDir
    Path directory;

    private final Map<String, Instance> running = new LinkedHashMap<>();

    private record Instance(Process process, int port) {}

    @AfterEach
    void stop() {
        running.values().forEach(each -> each.process.destroyForcibly().onExit().join());
    }

    @Test
    void anotherInstanceLeadsOnceTheLeaderIsKilled() throws IOException {
        List<Integer> ports = FreePorts.find(6);
        String members =
                "n1=localhost:%d,n2=localhost:%d,n3=localhost:%d".formatted(ports.get(0), ports.get(1), ports.get(2));
        for (int i = 1; i <= 3; i++) {
            running.put("n" + i, start("n" + i, members, ports.get(2 + i)));
        }
        String first = leader();
        requireNonNull(running.remove(first)).process.destroyForcibly().onExit().join();
        assertThat(leader()).isNotEqualTo(first);
        for (String id : running.keySet()) {
            assertThat(Files.readString(log(id))).contains(id + " is follower").contains("leader: " + first);
        }
    }

    /** Who leads, once all running instances have shown the same one of them for a while. */
    private String leader() {
        String leader = "";
        for (int looks = 0; looks < LOOKS; looks++) {
            List<String> shown = running.values().stream()
                    .map(this::leaderShownBy)
                    .distinct()
                    .toList();
            String now = shown.size() == 1 ? shown.get(0) : "";
            if (now.isEmpty() || !now.equals(leader)) {
                looks = 0;
            }
            leader = now;
        }
        return leader;
    }

    private String leaderShownBy(Instance instance) {
        return WebClient.create("http://localhost:" + instance.port)
                .get()
                .uri("/leadership")
                .retrieve()
                .bodyToFlux(Leadership.class)
                .mapNotNull(Leadership::leaderId)
                .filter(running::containsKey)
                .next()
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(200))) // it has yet to start
                .blockOptional(SOON)
                .orElseThrow();
    }

    private Instance start(String id, String members, int port) throws IOException {
        Process process = new ProcessBuilder(Java.quick()
                        .running(
                                Path.of(System.getProperty("example.jar", "target/hello-leadership.jar")),
                                "--reactor-raft.id=" + id,
                                "--reactor-raft.members=" + members,
                                "--reactor-raft.data-dir=" + directory.resolve(id),
                                "--server.port=" + port))
                .redirectErrorStream(true)
                .redirectOutput(log(id).toFile())
                .start();
        return new Instance(process, port);
    }

    private Path log(String id) {
        return directory.resolve(id + ".log");
    }
}
