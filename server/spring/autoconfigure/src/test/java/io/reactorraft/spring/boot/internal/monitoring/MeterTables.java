package io.reactorraft.spring.boot.internal.monitoring;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.harness.Generated;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders the meters of a registry as a table of the page on metrics. */
final class MeterTables {
    private static final Path PAGE = Path.of("../../docs/operating/metrics.md");

    private MeterTables() {}

    static void check(String table, MeterRegistry registry) {
        Stream<List<String>> rows = registry.getMeters().stream()
                .map(Meter::getId)
                .sorted(Comparator.comparing(Meter.Id::getName))
                .map(MeterTables::row)
                .distinct();
        Stream<List<String>> header = Stream.of(List.of("name", "tags", "meaning"));
        Generated.table(PAGE, table, Stream.concat(header, rows).toList());
    }

    private static List<String> row(Meter.Id meter) {
        return List.of(
                "`" + meter.getName() + "`",
                meter.getTags().stream().map(tag -> "`" + tag.getKey() + "`").collect(Collectors.joining(", ")),
                requireNonNull(meter.getDescription(), meter.getName() + " needs a description") + ".");
    }
}
