package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.load.ResultLine;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What sessions and maps cost beside the locks and entries of others. */
@Command(
        name = "coordination",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Ends sessions, updates a key and watches a map in two groups in memory, in turns. One group also has the locks of another"
                    + " session and another, full map. Shows the median times, and the median ratio of neighbouring turns.",
            ""
        })
final class CoordinationCommand implements Callable<Integer> {
    private static final int MAX_LOCKS = 199_000;

    /** With the time to fill the group, less than the foreign session lasts. */
    private static final int MAX_SECONDS = 180;

    @Option(names = "--locks", defaultValue = "190000", description = "Foreign locks (default: ${DEFAULT-VALUE}).")
    private int locks;

    @Option(names = "--entries", description = "Entries of the foreign map (default: until it is full).")
    private int entries = Integer.MAX_VALUE;

    @Option(
            names = "--warm",
            defaultValue = "10",
            description = "Seconds that do not count (default: ${DEFAULT-VALUE}).")
    private double warm;

    @Option(names = "--seconds", defaultValue = "15", description = "Seconds that count (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final PrintStream out;

    CoordinationCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() {
        require(locks >= 0 && locks <= MAX_LOCKS, "--locks must be 0 to " + MAX_LOCKS);
        require(entries >= 0, "--entries must be 0 or more");
        require(warm >= 0 && warm <= MAX_SECONDS, "--warm must be 0 to " + MAX_SECONDS);
        require(seconds > 0 && seconds <= MAX_SECONDS, "--seconds must be up to " + MAX_SECONDS);
        try (CoordinationGroup alone = new CoordinationGroup();
                CoordinationGroup beside = new CoordinationGroup()) {
            alone.start();
            beside.start();
            beside.addForeignLocks(locks);
            out.println(ResultLine.empty()
                    .with("foreignLocks", locks)
                    .with("foreignEntries", beside.fillForeignMap(entries))
                    .with("jdk", Runtime.version().feature()));
            measure(alone, beside, warm);
            measure(alone, beside, seconds).forEach(each -> out.println(each.result()));
        }
        return 0;
    }

    private static List<Comparison> measure(CoordinationGroup alone, CoordinationGroup beside, double seconds) {
        List<Comparison> all = List.of(
                new Comparison("end-session", CoordinationGroup::endSessions),
                new Comparison("update", CoordinationGroup::updateKey),
                new Comparison("watch-change", CoordinationGroup::watchChanges),
                new Comparison("watch-begin", CoordinationGroup::beginWatches));
        long end = System.nanoTime() + (long) (seconds * 1e9);
        do {
            all.forEach(each -> each.takeTurns(alone, beside));
        } while (System.nanoTime() - end < 0);
        return all;
    }

    /** The times of one operation in both groups. */
    private static final class Comparison {
        private final String name;
        private final ToDoubleFunction<CoordinationGroup> operation;
        private final List<Double> aloneNanos = new ArrayList<>();
        private final List<Double> besideNanos = new ArrayList<>();
        private final List<Double> ratios = new ArrayList<>();

        Comparison(String name, ToDoubleFunction<CoordinationGroup> operation) {
            this.name = name;
            this.operation = operation;
        }

        /** Each group is first in every other turn. */
        void takeTurns(CoordinationGroup alone, CoordinationGroup beside) {
            boolean aloneFirst = ratios.size() % 2 == 0;
            double first = operation.applyAsDouble(aloneFirst ? alone : beside);
            double second = operation.applyAsDouble(aloneFirst ? beside : alone);
            aloneNanos.add(aloneFirst ? first : second);
            besideNanos.add(aloneFirst ? second : first);
            ratios.add(aloneFirst ? second / first : first / second);
        }

        ResultLine result() {
            return ResultLine.empty()
                    .with("op", name)
                    .with("turns", ratios.size())
                    .with("aloneUs", median(aloneNanos) / 1_000, 1)
                    .with("besideUs", median(besideNanos) / 1_000, 1)
                    .with("ratio", median(ratios), 2);
        }

        private static double median(List<Double> values) {
            List<Double> sorted = values.stream().sorted().toList();
            return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
        }
    }

    private void require(boolean valid, String rule) {
        if (!valid) {
            throw new ParameterException(spec.commandLine(), rule);
        }
    }
}
