package io.reactorraft.benchmarks.database;

import static io.reactorraft.benchmarks.database.TablesGroup.ask;
import static io.reactorraft.benchmarks.database.TablesGroup.askNumbers;

import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.coordination.table.TableSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how many runs a slow transaction needs while all members write its rows, and what it costs the writers to other rows. The
 * windows come in the order with, without, without, with, which cancels a drift of the rate. The members take turns with the slow
 * transactions.
 */
@Command(
        name = "tables-slow",
        mixinStandardHelpOptions = true,
        description = "Measures slow transactions beside writers to their rows, and the rate of writers to other rows.")
public final class SlowTransactionsCommand implements Callable<Integer> {

    private static final int OTHER_ROWS = 100_000;

    /** How a slow function spends its time. A function that computes also takes a core from the writers. */
    enum Work {
        COMPUTE,
        WAIT
    }

    @Option(names = "--work", description = "${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
    private Work work = Work.COMPUTE;

    @Option(names = "--millis", description = "the length of each run of a slow transaction (${DEFAULT-VALUE})")
    private int millis = 2_000;

    @Option(names = "--rows", description = "the rows that it reads; it rewrites a tenth (${DEFAULT-VALUE})")
    private int rows = 10_000;

    @Option(names = "--callers", description = "the writers to other rows on each member (${DEFAULT-VALUE})")
    private int callers = 21;

    @Option(names = "--seconds", description = "the length of each window (${DEFAULT-VALUE})")
    private int seconds = 12;

    @Option(names = "--pairs", description = "the windows with slow transactions, and those without (${DEFAULT-VALUE})")
    private int pairs = 6;

    @Option(names = "--warm", description = "the length of the warm-up (${DEFAULT-VALUE})")
    private int warmSeconds = 90;

    @Option(names = "--heap", description = "the largest heap of a member, in MiB (${DEFAULT-VALUE})")
    private int heapMebibytes = 512;

    private final PrintStream out;
    private final List<Long> runs = new ArrayList<>();
    private long acknowledged;

    public SlowTransactionsCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (RunScope scope = new RunScope()) {
            TablesGroup group = TablesGroup.start(scope, heapMebibytes, TableSettings.QUOTA_BY_HEAPS);
            ask(group.first(), "fill 0 " + (rows + OTHER_ROWS));
            group.askAll(_ -> "contend " + rows);
            window(group, group.first(), warmSeconds);
            runs.clear();
            measure(group);
            long rivals = 0;
            long refused = 0;
            for (int i = 0; i < TablesGroup.SIZE; i++) {
                long[] counts = askNumbers(group.member(i), "contend-end");
                rivals += counts[0];
                refused += counts[1];
            }
            out.printf("writers to the same rows: %d writes committed, %d refused%n", rivals, refused);
            group.requireDeposits(acknowledged + rivals, out);
        }
        return runs.contains(Contention.FAILED) ? 1 : 0;
    }

    private void measure(TablesGroup group) throws InterruptedException {
        double with = 0;
        double without = 0;
        for (int window = 0; window < 2 * pairs; window++) {
            if (window % 4 == 0 || window % 4 == 3) {
                with += window(group, group.member(window / 2 % TablesGroup.SIZE), seconds) / pairs;
            } else {
                without += writeRate(group, seconds) / pairs;
            }
        }
        out.printf(
                "transactions of %d ms (%s) over %d rows needed these runs: %s%n",
                millis,
                work,
                rows,
                runs.stream()
                        .map(count -> count == Contention.FAILED ? "failed" : count.toString())
                        .collect(Collectors.joining(" ")));
        out.printf(
                "writers to other rows: %.0f writes a second beside them, %.0f without them, ratio %.2f%n",
                with, without, with / without);
    }

    /** One slow transaction follows the other for the whole window. */
    private double window(TablesGroup group, NodeProcess slow, int length) throws InterruptedException {
        ask(slow, "slow " + rows + " " + millis + " " + (work == Work.COMPUTE ? 1 : 0));
        double rate = writeRate(group, length);
        for (long count : askNumbers(slow, "slow-end")) {
            runs.add(count);
            acknowledged += count == Contention.FAILED ? 0 : Math.ceilDiv(rows, Contention.READS_PER_WRITE);
        }
        return rate;
    }

    private double writeRate(TablesGroup group, int length) throws InterruptedException {
        long writes = LongStream.of(
                        group.askAll(_ -> "write " + callers + " " + length + " " + OTHER_ROWS + " " + rows))
                .sum();
        acknowledged += writes;
        return writes / (double) length;
    }
}
