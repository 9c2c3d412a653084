package io.reactorraft.simulation;

import io.reactorraft.simulation.hosts.HostRun;
import io.reactorraft.simulation.sleep.SleepRun;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Hooks;

/** {@code hosts}: members of hosts fall behind, and bringing them back must not endanger the others. Or their groups sleep. */
@Command(
        name = "hosts",
        description = "Lets members of hosts with several groups fall behind and catch up; the last line is seeds,"
                + " events, violations.",
        mixinStandardHelpOptions = true)
final class HostsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seeds", required = true, paramLabel = "A..B", converter = SeedRange.Converter.class)
    private SeedRange seeds = new SeedRange(0, 0);

    @Option(names = "--sleep", description = "runs idle groups that sleep, under faults")
    private boolean sleep;

    @Option(names = "--tell", description = "tells every step")
    private boolean tell;

    private final Map<String, Long> reached = new HashMap<>();
    private final List<String> dropped = new ArrayList<>();
    private long events;
    private long violations;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Hooks.onErrorDropped(error -> dropped.add("an error was dropped: " + error));
        try {
            for (long seed = seeds.first(); seed <= seeds.last(); seed++) {
                Consumer<String> story = tell ? out::println : null;
                add(seed, sleep ? SleepRun.run(seed, story) : HostRun.run(seed, story), out);
            }
        } finally {
            Hooks.resetOnErrorDropped();
        }
        List<String> missed = new ArrayList<>();
        Map<String, Long> goals = sleep ? SleepRun.goals(seeds.count()) : HostRun.goals(seeds.count());
        goals.forEach((what, least) -> {
            long count = reached.getOrDefault(what, 0L);
            out.println(what + " " + count + " (at least " + least + ")");
            if (count < least) {
                missed.add(what);
            }
        });
        if (!missed.isEmpty()) {
            out.println("too few in seeds " + seeds + ", which proves nothing: " + missed);
        }
        out.println("seeds " + seeds.count() + ", events " + events + ", violations " + violations);
        return violations == 0 && missed.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void add(long seed, HostRun.Result result, PrintWriter out) {
        events += result.events();
        result.reached().forEach((what, count) -> reached.merge(what, count, Long::sum));
        String violation = result.violation() == null && !dropped.isEmpty() ? dropped.get(0) : result.violation();
        dropped.clear();
        if (violation != null) {
            violations++;
            out.println("seed " + seed + ": " + violation);
            out.println("  replay: " + SimulationMain.REPLAY + "hosts" + (sleep ? " --sleep" : "") + " --tell --seeds "
                    + seed);
        }
    }
}
