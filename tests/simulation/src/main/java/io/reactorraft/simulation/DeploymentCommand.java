package io.reactorraft.simulation;

import io.reactorraft.simulation.deployment.CanaryRun;
import io.reactorraft.simulation.deployment.DeploymentRun;
import io.reactorraft.simulation.deployment.FailoverRun;
import io.reactorraft.simulation.deployment.Reached;
import io.reactorraft.simulation.deployment.Reached.Form;
import io.reactorraft.simulation.deployment.StoreRun;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Hooks;

/** {@code deployment}: instances with a discovery under a controller; there must never be two groups. */
@Command(
        name = "deployment",
        description = "Scales, rolls, kills and cuts off instances that find their group by themselves;"
                + " the last line is seeds, events, violations.",
        mixinStandardHelpOptions = true)
final class DeploymentCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seeds", required = true, paramLabel = "A..B", converter = SeedRange.Converter.class)
    private SeedRange seeds = new SeedRange(0, 0);

    @Option(names = "--tell", description = "tells every step")
    private boolean tell;

    @Option(
            names = "--store",
            description = "the instances meet in a store that has faults, too, and run scheduled jobs")
    private boolean hasStore;

    @Option(names = "--failover", description = "the store fails over to a standby that lacks its last writes")
    private boolean failsOver;

    @Option(names = "--canary", description = "one instance, which mostly leads, has a changed rule")
    private boolean hasCanary;

    private final Map<String, Long> worstMillis = new TreeMap<>();
    private final Map<Reached, Long> reached = new EnumMap<>(Reached.class);
    private final List<String> dropped = new ArrayList<>();
    private long events;
    private long violations;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Form form = hasCanary ? Form.CANARY : failsOver ? Form.STANDBY : hasStore ? Form.STORE : Form.LIST;
        Hooks.onErrorDropped(error -> dropped.add("an error was dropped: " + error));
        try {
            for (long seed = seeds.first(); seed <= seeds.last(); seed++) {
                Consumer<String> story = tell ? out::println : null;
                add(seed, run(form, seed, story), out);
            }
        } finally {
            Hooks.resetOnErrorDropped();
        }
        List<Reached> missed = new ArrayList<>();
        for (Reached each : Reached.of(form)) {
            long count = reached.getOrDefault(each, 0L);
            out.println(each + " " + count + " (at least " + each.leastIn(seeds.count(), form) + ")");
            if (count < each.leastIn(seeds.count(), form)) {
                missed.add(each);
            }
        }
        worstMillis.forEach((what, millis) -> out.println(what + ": at most " + millis + " ms"));
        if (!missed.isEmpty()) {
            out.println("too few in seeds " + seeds + ", which proves nothing: " + missed);
        }
        out.println("seeds " + seeds.count() + ", events " + events + ", violations " + violations);
        return violations == 0 && missed.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static DeploymentRun.Result run(Form form, long seed, @Nullable Consumer<String> story) {
        return switch (form) {
            case LIST -> DeploymentRun.run(seed, story);
            case STORE -> StoreRun.run(seed, story);
            case CANARY -> CanaryRun.run(seed, story);
            case STANDBY -> FailoverRun.run(seed, story);
        };
    }

    private void add(long seed, DeploymentRun.Result result, PrintWriter out) {
        events += result.events();
        result.reached().forEach((each, count) -> reached.merge(each, count, Long::sum));
        result.worstMillis().forEach((what, millis) -> worstMillis.merge(what, millis, Math::max));
        String violation = result.violation() == null && !dropped.isEmpty() ? dropped.get(0) : result.violation();
        dropped.clear();
        if (violation != null) {
            violations++;
            out.println("seed " + seed + ": " + violation);
            out.println("  replay: " + SimulationMain.REPLAY + "deployment"
                    + (hasCanary ? " --canary" : failsOver ? " --failover" : hasStore ? " --store" : "")
                    + " --tell --seeds " + seed);
        }
    }
}
