package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Lets each {@link Event} happen to each {@link Setup}, and prints one table. {@code tests/jobs/benchmark events}
 * starts it.
 *
 * <p>A pause ends when the next run starts. If one of the following runs is delayed for longer, the table shows that
 * delay instead. Except for the kill during a run, the signal is sent 0.3 s before a firing. ShedLock uses its JDBC
 * provider with {@code usingDbTime()}, a {@code lockAtMostFor} of one minute, and a {@code lockAtLeastFor} of 500 ms.
 * Neither system repeats an aborted run.
 */
final class EventsBenchmark {
    private EventsBenchmark() {}

    /** The arguments may name setups and events. */
    public static void main(String[] arguments) throws IOException {
        List<String> names = List.of(arguments);
        List<String> known = Stream.concat(
                        Stream.of(Setup.values()).map(Setup::name),
                        Stream.of(Event.values()).map(Event::name))
                .toList();
        if (!known.containsAll(names)) {
            System.err.println("Usage: tests/jobs/benchmark events [NAME...], with names from " + known);
            System.exit(2);
        }
        List<Setup> setups = chosen(Setup.values(), names);
        Map<Event, String> rows = new EnumMap<>(Event.class);
        for (Setup setup : setups) {
            // Not below target: a database server may run as a user who cannot enter the project's folder.
            Path logs = Files.createTempDirectory("reactor-raft-events");
            System.out.println(setup + "; logs in " + logs);
            try (Replicas replicas = new Replicas(setup, logs, Java.plain())) {
                for (Event event : chosen(Event.values(), names)) {
                    event.prepare(replicas);
                    String cell = event.happen(replicas).text();
                    System.out.println("  " + event + ": " + cell);
                    rows.merge(event, cell + " | ", String::concat);
                }
            }
            FileSystemUtils.deleteRecursively(logs.resolve("database"));
        }
        System.out.println(setups.stream()
                .map(Setup::name)
                .collect(Collectors.joining(" | ", "\n| pause, firings lost, firings repeated | ", " |")));
        System.out.println("|---|" + "---:|".repeat(setups.size()));
        rows.forEach((event, cells) -> System.out.println("| " + event + " | " + cells.strip()));
    }

    /** All values, if none is named. */
    private static <E extends Enum<E>> List<E> chosen(E[] values, List<String> names) {
        List<E> named =
                Stream.of(values).filter(each -> names.contains(each.name())).toList();
        return named.isEmpty() ? List.of(values) : named;
    }
}
