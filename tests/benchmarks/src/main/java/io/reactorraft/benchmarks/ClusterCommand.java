package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.accounts.DiskMood;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.benchmarks.results.Ratios;
import io.reactorraft.benchmarks.results.ResultTable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Throughput and latency of a cluster of processes, level by level. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Loads a cluster of processes on the loopback address, and prints what it bore.",
            "",
            "A closed loop in the leader's process keeps so many operations in flight; an operation is complete when it "
                    + "is committed and applied there. Disks are synced. For each level there is one line of key=value "
                    + "pairs, and at the end a table.",
            ""
        })
final class ClusterCommand implements Callable<Integer> {
    private static final String LEADER = "leader";
    private static final String FOLLOWER = "follower";
    private static final String BOTH = "both";

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    @Option(
            names = "--in-flight",
            split = ",",
            paramLabel = "N",
            defaultValue = "1,16,64,256,1024",
            description = "Operations in flight, a level each (default: ${DEFAULT-VALUE}).")
    private int[] levels = {};

    @Option(
            names = "--op",
            paramLabel = "write|read|leaseread",
            defaultValue = "write",
            description = "Proposals, linearizable reads, or reads by the lease (default: ${DEFAULT-VALUE}).")
    private String operation = "";

    @Option(
            names = "--on",
            paramLabel = "leader|follower|both",
            defaultValue = "leader",
            description = "Where the load begins (default: ${DEFAULT-VALUE}). With both, the leader and a follower "
                    + "take turns, and their rates are compared.")
    private String place = "";

    @Option(
            names = "--turns",
            paramLabel = "N",
            defaultValue = "1",
            description = "How often each level is measured on one cluster (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(
            names = "--warm",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Load at 64 in flight before the first level (default: ${DEFAULT-VALUE}).")
    private double warm;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            defaultValue = "2",
            description = "Load before each level is measured (default: ${DEFAULT-VALUE}).")
    private double settle;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            defaultValue = "15",
            description = "How long each level is measured (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Fresh clusters, one after the other; the table shows their medians (default: ${DEFAULT-VALUE}).")
    private int rounds;

    private final PrintStream out;
    private final PrintStream progress;

    ClusterCommand(PrintStream out, PrintStream progress) {
        this.out = out;
        this.progress = progress;
    }

    @Override
    public Integer call() throws InterruptedException {
        LoadShape shape = validated();
        List<ResultLine> measured = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            measured.addAll(sweep(shape));
        }
        List<ResultLine> lines = ResultTable.medians(measured);
        out.println();
        out.println(ResultTable.of(lines));
        if (place.equals(BOTH)) {
            Arrays.stream(levels).forEach(level -> out.println(comparison(measured, level)));
        }
        ResultTable.remarks(measured).forEach(remark -> out.println("note: " + remark));
        return 0;
    }

    private static String comparison(List<ResultLine> measured, int level) {
        Map<String, List<ResultLine>> byPlace = measured.stream()
                .filter(line -> line.number("conc") == level)
                .collect(Collectors.groupingBy(line -> line.text("peer")));
        return "follower : leader at " + level + " in flight: ops/s "
                + Ratios.of(
                        byPlace.getOrDefault(FOLLOWER, List.of()),
                        byPlace.getOrDefault(LEADER, List.of()),
                        "opsPerSec");
    }

    private LoadShape validated() {
        options.validate();
        options.require(rounds >= 1 && rounds <= 99, "--rounds must be 1 to 99, got " + rounds);
        options.require(turns >= 1 && turns <= 1000, "--turns must be 1 to 1000, got " + turns);
        for (int level : levels) {
            options.require(
                    level >= 1 && level <= ClusterOptions.MAX_IN_FLIGHT,
                    "--in-flight must be 1 to " + ClusterOptions.MAX_IN_FLIGHT + ", got " + level);
        }
        boolean known =
                Arrays.stream(Operation.values()).anyMatch(each -> each.word().equals(operation));
        options.require(known, "--op must be write, read or leaseread, got " + operation);
        options.require(options.leases() || !operation.equals("leaseread"), "--op leaseread needs --leases");
        options.require(warm >= 0 && warm <= 3600, "--warm must be 0 to 3600 seconds, got " + warm);
        options.require(settle >= 0 && settle <= 3600, "--settle must be 0 to 3600 seconds, got " + settle);
        options.require(seconds > 0 && seconds <= 3600, "--seconds must be up to 3600, got " + seconds);
        options.require(
                List.of(LEADER, FOLLOWER, BOTH).contains(place), "--on must be leader, follower or both, got " + place);
        return new LoadShape(Operation.of(operation), duration(warm), duration(settle), duration(seconds));
    }

    /** All levels on one fresh cluster, warmed up once. */
    private List<ResultLine> sweep(LoadShape shape) throws InterruptedException {
        try (RunScope scope = new RunScope()) {
            ClusterPlan plan = options.plan(scope);
            ClusterRun run = run(shape, plan, scope);
            List<ResultLine> lines = new ArrayList<>();
            for (int level : levels) {
                for (int turn = 0; turn < turns; turn++) {
                    if (place.equals(BOTH)) {
                        lines.add(told(run.level(level, false).with("peer", LEADER)));
                        lines.add(told(run.level(level, true).with("peer", FOLLOWER)));
                    } else {
                        lines.add(told(run.level(level, place.equals(FOLLOWER))));
                    }
                }
            }
            return lines;
        }
    }

    private ClusterRun run(LoadShape shape, ClusterPlan plan, RunScope scope) throws InterruptedException {
        progress.println(options.nodes() + " nodes start in " + plan.directory());
        double mood = DiskMood.syncMedianMicros(plan.directory());
        return new ClusterRun(ClusterOptions.start(plan, scope), plan, shape, mood, progress::println);
    }

    private ResultLine told(ResultLine line) {
        out.println(line);
        progress.println(line.text("peer") + " at " + line.text("conc") + " in flight: "
                + ResultTable.decimals(line.number("opsPerSec"), 0) + " ops/s");
        return line;
    }

    private static Duration duration(double seconds) {
        return NodeConsole.seconds(Double.toString(seconds));
    }
}
