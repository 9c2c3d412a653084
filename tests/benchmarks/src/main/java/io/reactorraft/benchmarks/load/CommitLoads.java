package io.reactorraft.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The loads on a system whose committed commands can be read or followed. */
final class CommitLoads {
    /** A replay reads the latest so many commands: 26 MiB, which both systems have in their logs with default settings. */
    private static final int REPLAYED_COMMANDS = 100_000;

    private CommitLoads() {}

    /** Replays the end of the log again and again. An operation is one command. */
    static ResultLine replay(Contender.Replays system, Duration window, Runnable onMeasure) {
        system.replay(REPLAYED_COMMANDS);
        onMeasure.run();
        long begin = System.nanoTime();
        long commands = 0;
        long read;
        do {
            read = system.replay(REPLAYED_COMMANDS);
            commands += read;
        } while (read > 0 && System.nanoTime() - begin < window.toNanos());
        Histogram none = new Histogram(LoadDriver.LONGEST.toNanos(), 3);
        return new LoadResult(commands, System.nanoTime() - begin, 0, LoadDriver.NO_ERROR, none)
                .line()
                .with("mean", Double.NaN, 1);
    }

    /** Writes while subscribers follow. The result says how many entries the slowest subscriber lacked at the end. */
    static ResultLine stream(Contender.Streams system, int subscribers, Callable<LoadResult> writes) throws Exception {
        try (Contender.Subscribers following = system.subscribe(subscribers, index -> {})) {
            return writes.call().line().with("behind", following.behind());
        }
    }

    /** Follows the commands that another process writes. A latency runs from the leader's {@code apply} to the subscriber. */
    static ResultLine follow(Contender.Streams system, Duration settle, Duration window, Runnable onMeasure)
            throws InterruptedException {
        Recorder latencies = new Recorder(LoadDriver.LONGEST.toNanos(), 3);
        try (Contender.Subscribers following =
                system.subscribe(1, index -> latencies.recordValue(system.nanosSinceCommit(index)))) {
            Pause.REAL.pass(settle);
            onMeasure.run();
            latencies.reset();
            Pause.REAL.pass(window);
            Histogram seen = latencies.getIntervalHistogram();
            return new LoadResult(seen.getTotalCount(), window.toNanos(), 0, LoadDriver.NO_ERROR, seen)
                    .line()
                    .with("behind", following.behind());
        }
    }
}
