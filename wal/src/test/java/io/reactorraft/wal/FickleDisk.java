package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A disk that is full when a test wants it. */
final class FickleDisk implements Disk {
    private final Semaphore refused = new Semaphore(0);
    private final Semaphore made = new Semaphore(0);
    private final AtomicInteger filesLeft = new AtomicInteger(Integer.MAX_VALUE);

    void fill() {
        fillAfter(0);
    }

    void fillAfter(int files) {
        filesLeft.set(files);
    }

    void makeRoom() {
        fillAfter(Integer.MAX_VALUE);
    }

    @Override
    public void prepare(Path file, int bytes) throws IOException {
        if (filesLeft.getAndDecrement() <= 0) {
            refused.release();
            throw new IOException("No space left on device");
        }
        Disk.REAL.prepare(file, bytes);
        made.release();
    }

    /** Waits until it refused another file. */
    void awaitRefusal() throws InterruptedException {
        if (!refused.tryAcquire(Logs.SOON.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("nobody asked for room");
        }
    }

    /** Waits until another file was made. */
    void awaitFile() throws InterruptedException {
        if (!made.tryAcquire(Logs.SOON.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("nobody asked for room again");
        }
    }

    void forgetFiles() {
        made.drainPermits();
    }
}
