package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.accounts.LinuxAccounts;
import io.reactorraft.benchmarks.results.ResultTable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Collects a row for each feature and a column for each interface. For one thread that may block. */
final class InterfaceTable {
    private final Map<String, Map<String, String>> rows = new LinkedHashMap<>();
    private final List<String> memory = new ArrayList<>();
    private final double warm;
    private final double seconds;
    private final PrintStream progress;

    InterfaceTable(double warm, double seconds, PrintStream progress) {
        this.warm = warm;
        this.seconds = seconds;
        this.progress = progress;
    }

    /** Warms up all columns before it measures any, because a later column would gain from the compiled code. */
    void measure(Map<String, Consumer<Features>> columns) {
        Map<String, Consumer<Features>> sorted = new TreeMap<>(columns);
        sorted.values().forEach(calls -> calls.accept(new Features(warm, (row, nanos) -> {})));
        sorted.forEach((name, calls) -> calls.accept(column(name, seconds)));
    }

    Features column(String name, double secondsPerCell) {
        return new Features(secondsPerCell, (row, nanos) -> {
            String cell = millis(nanos, 50) + " / " + millis(nanos, 99);
            rows.computeIfAbsent(row, first -> new LinkedHashMap<>()).put(name, cell);
            progress.println(name + ", " + row + ": " + cell + " ms in " + nanos.getTotalCount() + " calls");
        });
    }

    private static String millis(Histogram nanos, double percentile) {
        return ResultTable.decimals(nanos.getValueAtPercentile(percentile) / 1e6, 2);
    }

    void addMemory(String name, List<Long> pids) {
        LinuxAccounts accounts = new LinuxAccounts();
        memory.add("peak resident MiB of " + name + ": "
                + pids.stream()
                        .map(pid -> ResultTable.decimals(accounts.peakResidentMb(pid), 0))
                        .toList());
    }

    void print(PrintStream out) {
        Set<String> columns = new TreeSet<>();
        rows.values().forEach(row -> columns.addAll(row.keySet()));
        out.printf("%-22s", "median / p99 in ms");
        columns.forEach(column -> out.printf("%19s", column));
        rows.forEach((feature, row) -> {
            out.printf("%n%-22s", feature);
            columns.forEach(column -> out.printf("%19s", row.getOrDefault(column, "-")));
        });
        out.println("\nIn a cell of fewer than 100 calls, the p99 is the slowest call.");
        memory.forEach(out::println);
    }
}
