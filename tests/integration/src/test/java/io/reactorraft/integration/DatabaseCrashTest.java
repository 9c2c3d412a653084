package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All instances of a group in a real database are killed under load, round after round. In every third round the database is killed
 * with them. PostgreSQL has {@code synchronous_commit=off}. The next instances must have the longest state that anybody has seen.
 */
@Tag("campaign")
class DatabaseCrashTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int ROUNDS = 100;

    @TempDir
    Path directory;

    private final List<Process> running = new ArrayList<>();

    static Stream<Arguments> deployments() {
        return Campaigns.share(ROUNDS, 0) < 10
                ? Stream.of(Arguments.of("postgres", 2))
                : Stream.of("postgres", "mariadb")
                        .flatMap(database -> Stream.of(1, 2, 3).map(size -> Arguments.of(database, size)));
    }

    @ParameterizedTest(name = "{0} with {1} instances")
    @MethodSource("deployments")
    void nothingThatWasSeenIsLost(String product, int size) throws IOException {
        boolean isPostgres = product.equals("postgres");
        Random random = new Random(size);
        String seen = "0 0";
        try (DatabaseServer database =
                isPostgres ? DatabaseServer.postgres(directory) : DatabaseServer.mariadb(directory)) {
            String url = database.jdbcUrl() + (isPostgres ? "?" : "&") + "user=" + database.user() + "&password="
                    + database.password() + (isPostgres ? "&options=-c%20synchronous_commit=off" : "");
            int rounds = Campaigns.share(ROUNDS, 1);
            for (int round = 0; round <= rounds; round++) {
                List<Path> logs = start(url, size, seen);
                if (round < rounds) {
                    load(logs, lengthOf(seen) + 50 + random.nextInt(1_000));
                }
                running.forEach(Process::destroyForcibly);
                if (round % 3 == 0) {
                    database.crash();
                }
                running.forEach(process -> process.onExit().join());
                running.clear();
                database.start();
                seen = longest(logs, seen);
            }
            System.out.printf(
                    "%s with %d instances: %d rounds, %d writes seen%n", product, size, rounds, lengthOf(seen));
        } finally {
            running.forEach(Process::destroyForcibly);
        }
    }

    private List<Path> start(String url, int size, String seen) throws IOException {
        List<Path> logs = IntStream.range(0, size)
                .mapToObj(each -> directory.resolve(each + ".log"))
                .toList();
        for (Path log : logs) {
            running.add(new ProcessBuilder(
                            Java.program(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-Xmx256m",
                            "-cp",
                            Java.classPath(),
                            ChainReplica.class.getName(),
                            url,
                            "chain",
                            directory.resolve("data").toString(),
                            String.valueOf(lengthOf(seen)))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start());
        }
        for (Path log : logs) {
            TooSlow.await(
                    "the state in " + log,
                    PATIENCE,
                    List.of(),
                    () -> said(log, ChainReplica.HAS).findAny().isPresent());
            assertThat(said(log, ChainReplica.HAS)).containsExactly(seen);
        }
        return logs;
    }

    private void load(List<Path> logs, long length) throws IOException {
        for (Process process : running) {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        }
        TooSlow.await("the writes", PATIENCE, List.of(), () -> lengthOf(longest(logs, "0 0")) >= length);
    }

    private static String longest(List<Path> logs, String before) {
        return Stream.concat(Stream.of(before), logs.stream().flatMap(log -> said(log, ChainReplica.SEEN)))
                .max(Comparator.comparingLong(DatabaseCrashTest::lengthOf))
                .orElseThrow();
    }

    private static long lengthOf(String state) {
        return Long.parseLong(state.substring(0, state.indexOf(' ')));
    }

    /** The last line may be cut off. */
    private static Stream<String> said(Path log, String prefix) {
        try {
            String text = Files.readString(log, StandardCharsets.ISO_8859_1);
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> line.substring(prefix.length()));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
