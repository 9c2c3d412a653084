package io.reactorraft.simulation;

import io.reactorraft.simulation.replicas.Goal;
import io.reactorraft.simulation.replicas.Mode;
import io.reactorraft.simulation.replicas.ReplicaRun;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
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

/** {@code replicas}: commands that fail, {@code skip}, parts and a first state machine; replicas must never differ. */
@Command(
        name = "replicas",
        description = "Lets commands fail and skips them, in groups that gain their state machines by rolling restarts;"
                + " the last line is seeds, events, violations.",
        mixinStandardHelpOptions = true)
final class ReplicasCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seeds", required = true, paramLabel = "A..B", converter = SeedRange.Converter.class)
    private SeedRange seeds = new SeedRange(0, 0);

    @Option(names = "--on-disk", description = "most members keep the application's state in a store on disk")
    private boolean onDisk;

    @Option(
            names = "--wrong",
            description = "one member, which may lead, has other code; the group must say so in time")
    private boolean hasWrongReplica;

    @Option(names = "--tell", description = "tells every step")
    private boolean tell;

    private final Map<Goal, Long> reached = new HashMap<>();
    private final List<String> dropped = new ArrayList<>();
    private final Map<String, Long> worstMillis = new TreeMap<>();
    private long events;
    private long violations;
    private boolean provesNothing;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Hooks.onErrorDropped(error -> dropped.add("an error was dropped: " + error));
        try {
            for (long seed = seeds.first(); seed <= seeds.last(); seed++) {
                add(seed, ReplicaRun.run(mode(), seed, tell ? out::println : null), out);
            }
        } finally {
            Hooks.resetOnErrorDropped();
        }
        for (Goal each : mode().goals()) {
            out.println(
                    each + " " + reached.getOrDefault(each, 0L) + " (at least " + each.leastIn(seeds.count()) + ")");
        }
        worstMillis.forEach((what, millis) -> out.println(what + ": at most " + millis + " ms"));
        demand("seeds " + seeds, reached, seeds.count(), out);
        out.println("seeds " + seeds.count() + ", events " + events + ", violations " + violations);
        return violations == 0 && !provesNothing ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private Mode mode() {
        return hasWrongReplica ? Mode.WRONG_REPLICA : onDisk ? Mode.ON_DISK : Mode.IN_MEMORY;
    }

    private void add(long seed, ReplicaRun.Result result, PrintWriter out) {
        events += result.events();
        result.reached().forEach((each, count) -> reached.merge(each, count, Long::sum));
        result.worstMillis().forEach((what, millis) -> worstMillis.merge(what, millis, Math::max));
        String violation = result.violation() == null && !dropped.isEmpty() ? dropped.get(0) : result.violation();
        dropped.clear();
        if (violation == null) {
            demand("seed " + seed, result.reached(), 1, out);
        } else {
            violations++;
            out.println("seed " + seed + ": " + violation);
            out.println("  replay: " + SimulationMain.REPLAY + "replicas "
                    + (hasWrongReplica ? "--wrong " : onDisk ? "--on-disk " : "") + "--tell --seeds " + seed);
        }
    }

    private void demand(String of, Map<Goal, Long> counts, long runs, PrintWriter out) {
        List<Goal> missed = mode().goals().stream()
                .filter(each -> counts.getOrDefault(each, 0L) < each.leastIn(runs))
                .toList();
        if (!missed.isEmpty()) {
            provesNothing = true;
            out.println("too few in " + of + ", which proves nothing: " + missed);
        }
    }
}
