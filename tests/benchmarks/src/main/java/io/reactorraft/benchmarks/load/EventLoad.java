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
                                ? ((Contender.HttpEvents) system).watchOverHttp(from, counter(), this::fail)
                                : system.watch(watcher, from, counter(), this::fail));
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

    private Runnable counter() {
        AtomicLong events = new AtomicLong();
        return () -> {
            if (events.incrementAndGet() % KEYS_A_ROUND == 0) {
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
        CompletableFuture.allOf(
                        Stream.generate(this::write).limit(TRANSACTIONS_A_ROUND).toArray(CompletableFuture<?>[]::new))
                .get();
        if (!arrived.tryAcquire(watchers, LoadDriver.DRAIN.toSeconds(), TimeUnit.SECONDS)) {
            throw new BenchmarkException("a watcher lacks events after " + LoadDriver.DRAIN.toSeconds() + " s");
        }
        Throwable failed = failure.get();
        if (failed != null) {
            throw new BenchmarkException("a watch has ended", failed);
        }
        return System.nanoTime() - begin;
    }

    private CompletableFuture<Long> write() {
        return system.writeAll(Stream.generate(values).limit(KEYS_A_TRANSACTION).toList())
                .toCompletableFuture();
    }
}
