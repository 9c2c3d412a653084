package io.reactorraft.simulation;

import io.reactorraft.simulation.deployment.TablesRun;
import io.reactorraft.simulation.hosts.HostRun;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Hooks;

/** {@code tables}: transactions, timers, events and live rows under faults. */
@Command(
        name = "tables",
        description =
                "Runs transactions, timers, events and live rows under faults; the last line is seeds, events, violations.",
        mixinStandardHelpOptions = true)
final class TablesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seeds", required = true, paramLabel = "A..B", converter = SeedRange.Converter.class)
    private SeedRange seeds = new SeedRange(0, 0);

    @Option(names = "--tell", description = "tells every step")
    private boolean tell;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Map<String, Long> reached = new TreeMap<>();
        List<String> faults = new ArrayList<>();
        long events = 0;
        long violations = 0;
        Hooks.onErrorDropped(error -> faults.add("an error was dropped: " + error));
        try {
            for (long seed = seeds.first(); seed <= seeds.last(); seed++) {
                HostRun.Result result = TablesRun.run(seed, tell ? out::println : null);
                events += result.events();
                result.reached().forEach((what, count) -> reached.merge(what, count, Long::sum));
                if (result.violation() != null) {
                    faults.addFirst(result.violation());
                }
                if (!faults.isEmpty()) {
                    violations++;
                    out.println("seed " + seed + ": " + faults.getFirst());
                    out.println("  replay: " + SimulationMain.REPLAY + "tables --tell --seeds " + seed);
                    faults.clear();
                }
            }
        } finally {
            Hooks.resetOnErrorDropped();
        }
        reached.forEach((what, count) -> out.println(what + " " + count));
        out.println("seeds " + seeds.count() + ", events " + events + ", violations " + violations);
        return violations == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
