package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.ContenderMain;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.results.Ratios;
import io.reactorraft.benchmarks.results.ResultTable;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prints the turns of a comparison: for each kind of load and each delay a table of medians, then the ratios. */
final class Report {
    /** The CPU time of all servers for one event at one watcher, in microseconds. */
    static final String SERVER_CPU = "serverMicrosPerEvent";

    private static final List<Map.Entry<String, String>> RATIOS = List.of(
            Map.entry("opsPerSec", "ops/s"),
            Map.entry("p50", "p50"),
            Map.entry("p99", "p99"),
            Map.entry("cpuSecPerKop", "CPU"),
            Map.entry(SERVER_CPU, "server CPU"),
            Map.entry("rssSumMb", "memory"),
            Map.entry("firstLockSeconds", "first lock"));

    private Report() {}

    /** @param judged the systems that are compared with each system that is not among them */
    static void print(List<ResultLine> turns, Set<String> judged, PrintStream out) {
        by(turns, line -> line.text("op") + ", delay " + line.text("delayMs") + " ms")
                .forEach((title, lines) -> {
                    out.println();
                    out.println(title);
                    out.println(ResultTable.of(ResultTable.medians(lines)));
                    by(lines, line -> line.text("conc")).values().forEach(level -> ratios(level, judged, out));
                });
        judged.forEach(name -> costOfStreams(turns, name, out));
        turns.stream()
                .filter(line -> line.number("errors") > 0)
                .forEach(line -> out.println("note: " + line.text("peer") + " had " + line.text("errors")
                        + " errors in a turn of " + line.text("op") + "-" + line.text("conc") + ", the first: "
                        + line.text("firstError")));
    }

    /** For results that have {@code seconds}: the median and the range of each system, then the ratios. */
    static void printTimes(List<ResultLine> turns, Set<String> judged, PrintStream out) {
        by(turns, line -> line.text("op")).forEach((operation, lines) -> {
            Map<String, List<ResultLine>> systems = by(lines, line -> line.text("peer"));
            out.println();
            systems.forEach((name, own) -> out.println(operation + ", " + name + ": seconds "
                    + Ratios.summary(own.stream().mapToDouble(line -> line.number("seconds")))));
            systems.forEach((name, ours) -> systems.forEach((other, theirs) -> {
                if (judged.contains(name) && !judged.contains(other)) {
                    out.println(operation + ", " + name + " : " + other + ": " + Ratios.of(ours, theirs, "seconds"));
                }
            }));
        });
    }

    private static void ratios(List<ResultLine> level, Set<String> judged, PrintStream out) {
        Map<String, List<ResultLine>> systems = by(level, line -> line.text("peer"));
        systems.forEach((name, own) -> {
            if (own.get(0).pairs().containsKey(SERVER_CPU)) {
                out.println(name + " at " + own.get(0).text("conc") + ": microseconds of server CPU for an event "
                        + Ratios.summary(own.stream().mapToDouble(line -> line.number(SERVER_CPU))));
            }
        });
        systems.forEach((name, ours) -> systems.forEach((other, theirs) -> {
            if (judged.contains(name) && !judged.contains(other)) {
                out.println(name + " : " + other + " at " + ours.get(0).text("conc") + ": "
                        + RATIOS.stream()
                                .filter(figure -> ours.get(0).pairs().containsKey(figure.getKey()))
                                .map(figure -> figure.getValue() + " " + Ratios.of(ours, theirs, figure.getKey()))
                                .collect(Collectors.joining(", ")));
            }
        }));
    }

    /** Compares the turns with subscribers with the same cluster's turns without them, and says how soon watchers see a write. */
    private static void costOfStreams(List<ResultLine> turns, String name, PrintStream out) {
        List<ResultLine> own =
                turns.stream().filter(line -> line.text("peer").equals(name)).toList();
        Map<String, List<ResultLine>> loads = by(own, line -> line.text("op") + "-" + line.text("conc"));
        loads.forEach((text, with) -> {
            Load load = Load.parse(text);
            boolean isStream = load.kind().equals("stream");
            String plain = "write-" + (isStream ? ContenderMain.WRITES_BESIDE_STREAMS : load.callers());
            String title = name + ", " + text;
            if (with.get(0).pairs().containsKey("fromStart")) {
                out.println(title + ": ms from the start of a write " + percentiles(with, "fromStart")
                        + "; from its acknowledgement " + percentiles(with, "fromAcknowledgement"));
            } else if ((isStream || load.watchers() > 0) && loads.containsKey(plain)) {
                String values = isStream
                        ? ""
                        : ", values a second for a watcher "
                                + Ratios.summary(with.stream().mapToDouble(line -> line.number("valuesPerSec")));
                out.println(
                        title + " : " + plain + ": ops/s " + Ratios.of(with, loads.get(plain), "opsPerSec") + values);
            }
        });
    }

    /** Of the microseconds that all these turns list under the key. */
    private static String percentiles(List<ResultLine> turns, String key) {
        double[] millis = turns.stream()
                .flatMap(line -> Stream.of(line.text(key).split(",", -1)))
                .mapToDouble(micros -> Long.parseLong(micros) / 1e3)
                .sorted()
                .toArray();
        return IntStream.of(50, 99, 100)
                .mapToObj(percent ->
                        "p" + percent + " " + ResultTable.decimals(millis[(millis.length * percent + 99) / 100 - 1], 2))
                .collect(Collectors.joining(", ", "", " of " + millis.length));
    }

    private static Map<String, List<ResultLine>> by(List<ResultLine> lines, Function<ResultLine, String> key) {
        return lines.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }
}
