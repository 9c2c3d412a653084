package io.reactorraft.benchmarks.database;

import static io.reactorraft.benchmarks.database.TablesGroup.ask;
import static io.reactorraft.benchmarks.database.TablesGroup.askNumbers;

import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.coordination.table.TableSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the heap of a member that serves a {@link ReaderCrowd}, while another member rewrites all rows again and again. The tables have
 * their default quota. It fails if a member runs out of heap, or if an idle stream ends.
 */
@Command(
        name = "tables-readers",
        mixinStandardHelpOptions = true,
        description = "Measures the heap of a member with idle and frozen streams, while all rows are rewritten.")
public final class ReadersCommand implements Callable<Integer> {

    private static final int FILL_STEP = 10_000;

    @Option(names = "--heap", description = "the largest heap of a member, in MiB (${DEFAULT-VALUE})")
    private int heapMebibytes = 256;

    @Option(names = "--fill", description = "the share of the quota that the rows take, in percent (${DEFAULT-VALUE})")
    private int fillPercent = 60;

    @Option(names = "--idle", description = "the streams that are up to date (${DEFAULT-VALUE})")
    private int idle = 10_000;

    @Option(names = "--frozen", description = "the readers that take nothing more (${DEFAULT-VALUE})")
    private int frozen = 1_000;

    @Option(names = "--seconds", description = "the length of the measurement (${DEFAULT-VALUE})")
    private int seconds = 600;

    @Option(names = "--every", description = "the seconds between two full collections (${DEFAULT-VALUE})")
    private int intervalSeconds = 30;

    private final PrintStream out;

    public ReadersCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (RunScope scope = new RunScope()) {
            TablesGroup group = TablesGroup.start(scope, heapMebibytes, TableSettings.QUOTA_BY_HEAPS);
            int rows = fill(group);
            // The readers come during the first interval, so that they begin at many different versions of the rows.
            ask(group.last(), "crowd " + idle + " " + frozen + " " + rows + " " + intervalSeconds);
            long rewritten = 0;
            long idleEnded = 0;
            out.println("seconds  heap MiB  rewrites of all rows  idle  frozen  frozen replaced  idle ended");
            for (int passed = 0; passed < seconds; ) {
                int length = Math.clamp(intervalSeconds, 1, seconds - passed);
                rewritten += ask(group.first(), "rewrite " + length + " " + rows);
                passed += length;
                long[] crowd = askNumbers(group.last(), "crowd-counts");
                idleEnded = crowd[3];
                out.printf(
                        "%7d %9d %21.1f %5d %7d %16d %11d%n",
                        passed, heapOf(group), rewritten / (double) rows, crowd[0], crowd[1], crowd[2], idleEnded);
            }
            group.requireDeposits(rewritten, out);
            return idleEnded == 0 ? 0 : 1;
        }
    }

    private int fill(TablesGroup group) throws InterruptedException {
        int rows = 0;
        long[] bytesAndQuota;
        do {
            rows += (int) ask(group.last(), "fill " + rows + " " + (rows + FILL_STEP));
            bytesAndQuota = askNumbers(group.last(), "size");
        } while (100 * bytesAndQuota[0] < fillPercent * bytesAndQuota[1]);
        out.printf(
                "%d rows take %d MiB of a quota of %d MiB. Without readers, %d of %d MiB of heap are live%n",
                rows, bytesAndQuota[0] >> 20, bytesAndQuota[1] >> 20, heapOf(group), heapMebibytes);
        return rows;
    }

    private static long heapOf(TablesGroup group) throws InterruptedException {
        return ask(group.last(), "heap") >> 20;
    }
}
