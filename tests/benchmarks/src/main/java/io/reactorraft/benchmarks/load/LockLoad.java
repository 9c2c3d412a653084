package io.reactorraft.benchmarks.load;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Threads that lock and unlock, with no work between. There are three kinds of load:
 *
 * <ul>
 *   <li>{@code lock}: each thread has a name of its own. An operation is a pair of lock and unlock.
 *   <li>{@code handover}: the threads of all processes want one name. An operation is a pair in which the holder has changed.
 *   <li>{@code paced}: a thread takes a free lock ten times a second. The latency is that of taking the lock.
 * </ul>
 */
final class LockLoad {
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int HOLDER = 0;
    private static final int LAST_HOLDER = Long.BYTES;

    private final Contender.Locks system;
    private final Place place;
    private final boolean contended;
    private final boolean paced;
    private final Histogram latencies = new ConcurrentHistogram(LoadDriver.LONGEST.toNanos(), 3);
    /** A file that all processes map. It shows who holds the contended lock, and who held it last. */
    private final ByteBuffer witness;

    LockLoad(Contender.Locks system, Place place, String kind) throws IOException {
        this.system = system;
        this.place = place;
        this.contended = kind.equals("handover");
        this.paced = kind.equals("paced");
        try (FileChannel file = FileChannel.open(
                place.run().resolve("witness"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            this.witness = file.map(FileChannel.MapMode.READ_WRITE, 0, 2L * Long.BYTES);
        }
    }

    /** @throws ExecutionException if a call fails, or if two threads hold the lock at once */
    LoadResult run(int threads, Duration settle, Duration window, Runnable onMeasure)
            throws InterruptedException, ExecutionException {
        Duration unmeasured = paced ? Duration.ZERO : settle;
        long begin = System.nanoTime() + unmeasured.toNanos();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<Long>> loops = IntStream.range(0, threads)
                    .mapToObj(thread -> pool.submit(() -> loop(thread, begin, begin + window.toNanos())))
                    .toList();
            Pause.REAL.pass(unmeasured);
            onMeasure.run();
            long operations = 0;
            for (Future<Long> loop : loops) {
                operations += loop.get();
            }
            return new LoadResult(operations, window.toNanos(), 0, "-", latencies);
        } finally {
            pool.shutdownNow();
        }
    }

    private long loop(int thread, long begin, long end) throws Exception {
        Contender.Mutex mutex = system.mutex(contended ? "contended" : "own-" + thread);
        long self = (place.index() + 1L) << Integer.SIZE | thread;
        long operations = 0;
        for (long asked = System.nanoTime(); asked - end < 0; asked = System.nanoTime()) {
            mutex.lock().run();
            long locked = System.nanoTime();
            boolean counts = !contended || enterAndLeave(self);
            mutex.unlock().run();
            long unlocked = System.nanoTime();
            if (counts && unlocked - begin >= 0 && unlocked - end < 0) {
                latencies.recordValue(Math.min((paced ? locked : unlocked) - asked, LoadDriver.LONGEST.toNanos()));
                operations++;
            }
            if (paced) {
                Pause.REAL.pass(Duration.ofNanos(asked + PACE_NANOS - unlocked));
            }
        }
        return operations;
    }

    /** Whether another thread held the lock last. */
    private boolean enterAndLeave(long self) {
        long found = (long) LONGS.getAndSet(witness, HOLDER, self);
        long last = (long) LONGS.getAndSet(witness, LAST_HOLDER, self);
        long left = (long) LONGS.getAndSet(witness, HOLDER, 0L);
        if (found != 0 || left != self) {
            throw new BenchmarkException("two threads held the lock at once");
        }
        return last != self;
    }
}
