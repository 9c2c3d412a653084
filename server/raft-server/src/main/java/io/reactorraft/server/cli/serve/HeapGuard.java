package io.reactorraft.server.cli.serve;

import io.reactorraft.server.cli.console.ExitCode;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Schedulers;

/**
 * Ends a process that has no heap left, so that a supervisor starts it again. Otherwise the collector takes all its time, or the process
 * lives on without the thread or the state machine that ran out of memory. Only a flag of the JVM does the same, and {@code java -jar}
 * lacks that flag.
 */
final class HeapGuard {

    private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);

    /** The time between two checks of the heap. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** For so long the collector has to take nearly all the time. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final double NEARLY_ALL = 0.9;

    private final Readings readings;
    private long lastNanos;
    private long lastPausesMillis;
    private long busyNanos;

    /** The measurements of the process that the guard reads. */
    interface Readings {

        long nanoTime();

        /** How long collections have stopped all threads since the start. */
        long pausesMillis();

        /** How much of the heap is in use, from 0 to 1. */
        double heapInUse();
    }

    HeapGuard(Readings readings) {
        this.readings = readings;
        lastNanos = readings.nanoTime();
        lastPausesMillis = readings.pausesMillis();
    }

    /**
     * Starts a thread that polls the heap, and that ends the process if necessary.
     *
     * @param hasRunOut whether the member has caught an {@link OutOfMemoryError} from which it does not recover
     */
    static void start(BooleanSupplier hasRunOut) {
        Runnable end = prepareEnd();
        HeapGuard guard = new HeapGuard(new OfProcess());
        Thread.setDefaultUncaughtExceptionHandler((failed, error) -> {
            if (isOfHeap(error)) {
                end.run();
            }
            LOG.error("The thread {} has failed", failed.getName(), error);
        });
        // Reactor gives its threads a handler of its own, which logs the error.
        Schedulers.onHandleError((_, error) -> {
            if (isOfHeap(error)) {
                end.run();
            }
        });
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!guard.isHeapFull() && !hasRunOut.getAsBoolean()) {
                            Thread.sleep(POLL_INTERVAL.toMillis());
                        }
                        end.run();
                    } catch (OutOfMemoryError full) {
                        end.run();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                },
                "raft-heap");
        thread.setDaemon(true);
        thread.start();
    }

    /** To be asked now and then: whether collections take nearly all the time, and free nearly nothing. */
    boolean isHeapFull() {
        long nanos = readings.nanoTime();
        long pausesMillis = readings.pausesMillis();
        long passed = nanos - lastNanos;
        boolean isBusy = (pausesMillis - lastPausesMillis) * 1_000_000.0 >= NEARLY_ALL * passed;
        busyNanos = isBusy && readings.heapInUse() >= NEARLY_ALL ? busyNanos + passed : 0;
        lastNanos = nanos;
        lastPausesMillis = pausesMillis;
        return busyNanos >= TIMEOUT.toNanos();
    }

    /** The JVM throws the same error if it cannot start a thread, or has no direct memory. A larger heap would not help then. */
    private static boolean isOfHeap(Throwable error) {
        if (!(error instanceof OutOfMemoryError)) {
            return false;
        }
        String why = String.valueOf(error.getMessage());
        return why.startsWith("Java heap space") || why.startsWith("GC overhead");
    }

    /** Makes and loads all that the end needs now, for later there may be no room even to load a class. */
    private static Runnable prepareEnd() {
        Runtime runtime = Runtime.getRuntime();
        byte[] lastWords = ("raft-server serve: the heap of " + (runtime.maxMemory() >> 20)
                        + "MiB is full: start Java with a larger -Xmx, or lower the quota\n")
                .getBytes(StandardCharsets.UTF_8);
        FileOutputStream err = new FileOutputStream(FileDescriptor.err);
        var _ = List.of(OutOfMemoryError.class, IOException.class);
        runtime.removeShutdownHook(Thread.currentThread()); // removes nothing, but loads the classes that halt() uses
        return () -> {
            try {
                err.write(lastWords);
            } catch (IOException | OutOfMemoryError untold) {
                runtime.halt(ExitCode.REFUSED); // nobody can be told
            }
            runtime.halt(ExitCode.REFUSED); // hooks would need memory
        };
    }

    private static final class OfProcess implements Readings {

        /** Those of ZGC and Shenandoah that run beside the threads are left out. */
        private final List<GarbageCollectorMXBean> pausing = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().matches(".*(Cycles|Concurrent).*"))
                .toList();

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long pausesMillis() {
            long sum = 0;
            for (GarbageCollectorMXBean collector : pausing) {
                sum += collector.getCollectionTime();
            }
            return sum;
        }

        @Override
        public double heapInUse() {
            Runtime process = Runtime.getRuntime();
            return (double) (process.totalMemory() - process.freeMemory()) / process.maxMemory();
        }
    }
}
