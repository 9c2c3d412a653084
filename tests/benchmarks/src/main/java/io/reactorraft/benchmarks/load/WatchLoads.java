package io.reactorraft.benchmarks.load;

import java.time.Duration;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * The loads on a system whose state can be watched. The watchers may be in another process than the writer.
 *
 * <p>Every few seconds, a measurement with 64 writes in flight writes more to the disk, and is slower. In a fixed
 * order, that can hit the same load repeatedly. If a ratio looks too low, alternate the order:
 * {@code --loads leaderwatch-64,write-64,followerwatch-64,followerwatch-64,write-64,leaderwatch-64}.
 *
 * <p>A node credits up to a second of idle time against the pauses between its updates. Each turn is a burst of one
 * second, so the watchers get almost twice their steady rate of values.
 */
public final class WatchLoads {
    /** Between two writes of an idle group. It is longer than the pause that a node makes after it has told 1,000 watchers. */
    private static final Duration IDLE_TIME = Duration.ofMillis(150);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private WatchLoads() {}

    /**
     * Writes now and then. A latency runs from the start of a write until the last watcher has seen it. The result also lists the
     * microseconds of each write, from its start and from its acknowledgement, because a turn has too few writes for percentiles.
     */
    static ResultLine writeRarely(Contender.Watched system, Callable<CompletionStage<?>> write, Duration window)
            throws Exception {
        Histogram latencies = new Histogram(LoadDriver.LONGEST.toNanos(), 3);
        StringJoiner fromStart = new StringJoiner(",");
        StringJoiner fromAcknowledgement = new StringJoiner(",");
        long first = system.value() + 1;
        long begin = System.nanoTime();
        do {
            Pause.REAL.pass(IDLE_TIME);
            long value = first + latencies.getTotalCount();
            long started = System.nanoTime();
            long acknowledged = write.call()
                    .thenApply(answer -> System.nanoTime())
                    .toCompletableFuture()
                    .get();
            await(
                    "the watchers have not seen a write",
                    () -> system.seenByAllAt(value).isPresent());
            long seen = system.seenByAllAt(value).orElseThrow();
            latencies.recordValue(seen - started);
            fromStart.add(Long.toString(TimeUnit.NANOSECONDS.toMicros(seen - started)));
            fromAcknowledgement.add(Long.toString(TimeUnit.NANOSECONDS.toMicros(seen - acknowledged)));
        } while (System.nanoTime() - begin < window.toNanos());
        return new LoadResult(latencies.getTotalCount(), System.nanoTime() - begin, 0, LoadDriver.NO_ERROR, latencies)
                .line()
                .with("fromStart", fromStart.toString())
                .with("fromAcknowledgement", fromAcknowledgement.toString());
    }

    /** Fails with this complaint if the condition does not come true in time. */
    public static void await(String complaint, BooleanSupplier condition) throws InterruptedException {
        long begin = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - begin > LoadDriver.DRAIN.toNanos()) {
                throw new BenchmarkException(complaint + " within " + LoadDriver.DRAIN.toSeconds() + " s");
            }
            Pause.REAL.pass(POLL_INTERVAL);
        }
    }
}
