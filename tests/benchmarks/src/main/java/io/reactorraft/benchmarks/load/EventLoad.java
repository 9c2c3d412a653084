package io.reactorraft.benchmarks.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One turn of a writer and watchers of its keys. An operation is one event at one watcher. The writer works in rounds, and a round ends
 * when every watcher has all its events. So no system loses a watch, and the rate is one that the system can sustain.
 */
final class EventLoad {

    /** By default, etcd takes at most 128 operations in a transaction. */
    private static final int KEYS_A_TRANSACTION = 100;

    private static final int TRANSACTIONS_A_ROUND = 20;
    private static final int KEYS_A_ROUND = KEYS_A_TRANSACTION * TRANSACTIONS_A_ROUND;

    /** These changes are more than a server keeps encoded, so one replay does not spare the next replay its work. */
    private static final int ROUNDS_A_REPLAY = 5;

    private final Contender.Events system;
    private final Supplier<byte[]> values;
    private final int watchers;

    /** Gets a permit from each watcher that has all events of the round. */
    private final Semaphore arrived = new Semaphore(0);

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    EventLoad(Contender.Events system, Supplier<byte[]> values, int watchers) {
        this.system = system;
        this.values = values;
        this.watchers = watchers;
    }

    /** The latencies are those of whole rounds. */
    LoadResult run(boolean overHttp, Duration window, Runnable onMeasure) throws Exception {
        long from = write().get() + 1;
        List<AutoCloseable> watches = new ArrayList<>();
        try {
            for (int watcher = 0; watcher < watchers; watcher++) {
                watches.add(
                        overHttp
                                ? ((Contender.HttpEvents) system).watchOverHttp(from, counter(KEYS_A_ROUND), this::fail)
                                : system.watch(watcher, from, counter(KEYS_A_ROUND), this::fail));
            }
            round(); // after it, all watches are open
            onMeasure.run();
            Histogram rounds = new Histogram(LoadDriver.LONGEST.toNanos(), 3);
            long begin = System.nanoTime();
            do {
                rounds.recordValue(round());
            } while (System.nanoTime() - begin < window.toNanos());
            long events = rounds.getTotalCount() * KEYS_A_ROUND * watchers;
            return new LoadResult(events, System.nanoTime() - begin, 0, LoadDriver.NO_ERROR, rounds);
        } finally {
            for (AutoCloseable watch : watches) {
                watch.close();
            }
        }
    }

    /** Writes first, and measures only how the watchers read these changes, again and again. So no write counts. */
    LoadResult replay(Duration window, Runnable onMeasure) throws Exception {
        long from = write().get() + 1;
        for (int round = 0; round < ROUNDS_A_REPLAY; round++) {
            writeRound();
        }
        int keys = ROUNDS_A_REPLAY * KEYS_A_ROUND;
        onMeasure.run();
        Histogram replays = new Histogram(LoadDriver.LONGEST.toNanos(), 3);
        long begin = System.nanoTime();
        do {
            long opened = System.nanoTime();
            List<AutoCloseable> watches = new ArrayList<>();
            for (int watcher = 0; watcher < watchers; watcher++) {
                watches.add(system.watch(watcher, from, counter(keys), this::fail));
            }
            awaitWatchers();
            replays.recordValue(System.nanoTime() - opened);
            for (AutoCloseable watch : watches) {
                watch.close();
            }
        } while (System.nanoTime() - begin < window.toNanos());
        long events = replays.getTotalCount() * keys * watchers;
        return new LoadResult(events, System.nanoTime() - begin, 0, LoadDriver.NO_ERROR, replays);
    }

    private Runnable counter(int expected) {
        AtomicLong events = new AtomicLong();
        return () -> {
            if (events.incrementAndGet() % expected == 0) {
                arrived.release();
            }
        };
    }

    private void fail(Throwable why) {
        failure.compareAndSet(null, why);
        arrived.release(watchers);
    }

    /** Returns the nanoseconds that the round took. */
    private long round() throws Exception {
        long begin = System.nanoTime();
        writeRound();
        awaitWatchers();
        return System.nanoTime() - begin;
    }

    private void writeRound() throws Exception {
        CompletableFuture.allOf(
                        Stream.generate(this::write).limit(TRANSACTIONS_A_ROUND).toArray(CompletableFuture<?>[]::new))
                .get();
    }

    private void awaitWatchers() throws InterruptedException {
        if (!arrived.tryAcquire(watchers, LoadDriver.LONGEST.toSeconds(), TimeUnit.SECONDS)) {
            throw new BenchmarkException("a watcher lacks events after " + LoadDriver.LONGEST.toSeconds() + " s");
        }
        Throwable failed = failure.get();
        if (failed != null) {
            throw new BenchmarkException("a watch has ended", failed);
        }
    }

    private CompletableFuture<Long> write() {
        return system.writeAll(Stream.generate(values).limit(KEYS_A_TRANSACTION).toList())
                .toCompletableFuture();
    }
}
