package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.accounts.DiskUse;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Samples in the background how much disk the members take beside their stores. */
final class DiskWatch implements AutoCloseable {
    private static final Duration BETWEEN_SAMPLES = Duration.ofMillis(250);

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean closed;
    private volatile double peakMb;

    DiskWatch(List<Path> dataDirectories) {
        Daemons.start("disk-watch", () -> {
            do {
                peakMb = Math.max(peakMb, besideStoreMb(dataDirectories));
                Pause.REAL.pass(BETWEEN_SAMPLES);
            } while (!closed);
            ended.countDown();
        });
    }

    /** The most that one of the members takes now. */
    static double besideStoreMb(List<Path> dataDirectories) throws InterruptedException {
        double most = 0;
        for (Path directory : dataDirectories) {
            most = Math.max(most, DiskUse.mebibytes(directory, RunningStores.STORES));
        }
        return most;
    }

    /** The most that one member took in any sample. */
    double peakMb() {
        return peakMb;
    }

    @Override
    public void close() {
        closed = true;
        try {
            ended.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
