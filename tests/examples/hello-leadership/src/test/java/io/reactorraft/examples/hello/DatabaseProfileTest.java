package io.reactorraft.examples.hello;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.util.retry.Retry;

/** Runs the executable jar with the profile "database" and a real PostgreSQL, as the example's page does. */
@Tag("campaign")
class DatabaseProfileTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    private record Instance(Process process, int port, Path log) {}

    @AfterEach
    void stop() {
        processes.forEach(each -> each.destroyForcibly().onExit().join());
    }

    @Test
    void aSecondInstanceJoinsThroughTheDatabaseAndLeadsOnceTheFirstStops() throws IOException {
        try (DatabaseServer database = DatabaseServer.postgres(directory)) {
            Instance first = start(database);
            String firstId = awaitLeader(first, Leadership::leading);

            Instance second = start(database);
            assertThat(awaitLeader(second, seen -> seen.leaderId() != null)).isEqualTo(firstId);

            first.process().destroy();
            assertThat(awaitLeader(second, Leadership::leading)).isNotEqualTo(firstId);
        }
    }

    private Instance start(DatabaseServer database) throws IOException {
        int port = FreePorts.find(1).get(0);
        Path log = directory.resolve(port + ".log");
        Path jar = Path.of(System.getProperty("example.jar", "target/hello-leadership.jar"));
        ProcessBuilder builder = new ProcessBuilder(Java.quick()
                .with("-Djava.io.tmpdir=" + directory)
                .running(jar, "--spring.profiles.active=database", "--server.port=" + port));
        builder.environment().put("SPRING_DATASOURCE_URL", database.jdbcUrl());
        builder.environment().put("SPRING_DATASOURCE_USERNAME", database.user());
        builder.environment().put("SPRING_DATASOURCE_PASSWORD", database.password());
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        processes.add(process);
        return new Instance(process, port, log);
    }

    /** Waits until the instance shows the expected leadership, and returns the leader's id. */
    private static String awaitLeader(Instance instance, Predicate<Leadership> expected) throws IOException {
        Optional<String> leader = WebClient.create("http://localhost:" + instance.port())
                .get()
                .uri("/leadership")
                .retrieve()
                .bodyToFlux(Leadership.class)
                .filter(expected)
                .map(seen -> String.valueOf(seen.leaderId()))
                .next()
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(200))) // until the web server is up
                .take(TIMEOUT)
                .blockOptional();
        assertThat(leader).as("%s", Files.readString(instance.log())).isPresent();
        return leader.orElseThrow();
    }
}
