package io.reactorraft.server.cli.remote;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes a stream from a server if a read has waited too long without a byte, so that the read fails. What happens
 * between two reads, on a slow disk for instance, is no fault of the server's. {@link #close} ends it, and its thread.
 */
public final class Watchdog extends FilterInputStream {

    /** The number of polls within one timeout. */
    private static final int POLLS = 4;

    private static final long MAX_PAUSE_MILLIS = 1_000;

    private final Duration patience;
    private final Timer polls = new Timer("raft-stalled-stream", true);
    private final LongSupplier nanoTime;
    private final BooleanSupplier isUnwanted;
    private volatile @Nullable Long waitingSinceNanos;
    private volatile boolean stalled;
    private volatile boolean broken;

    /** Also closes the stream once {@code isUnwanted} says that nobody needs it. */
    public Watchdog(InputStream in, Duration patience, BooleanSupplier isUnwanted) {
        this(in, patience, System::nanoTime, isUnwanted);
    }

    Watchdog(InputStream in, Duration patience, LongSupplier nanoTime, BooleanSupplier isUnwanted) {
        super(in);
        this.patience = patience;
        this.nanoTime = nanoTime;
        this.isUnwanted = isUnwanted;
        long pause =
                Math.min(MAX_PAUSE_MILLIS, Math.max(1, patience.dividedBy(POLLS).toMillis()));
        polls.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        check();
                    }
                },
                pause,
                pause);
    }

    /** Closes the stream if it has stalled or is no longer wanted. Each poll calls this method. */
    void check() {
        Long since = waitingSinceNanos;
        boolean late = since != null && nanoTime.getAsLong() - since > patience.toNanos();
        if (late || isUnwanted.getAsBoolean()) {
            stalled = stalled || late;
            try {
                in.close();
            } catch (IOException unclosed) {
                return; // it is tried again at the next poll
            }
        }
    }

    /** Does {@code work}, which reads this. Says so if it failed because nothing more came. */
    public <T> T orStalled(Callable<T> work) throws IOException {
        try {
            return work.call();
        } catch (IOException | RuntimeException failed) {
            if (stalled) {
                throw new RequestFailedException(
                        ExitCode.NOT_APPLIED,
                        "nothing came for " + patience.toMillis() + " ms: try again, or another member");
            }
            if (broken) {
                throw new RequestFailedException(
                        ExitCode.NOT_APPLIED, "the connection ended too early: try again, or another member");
            }
            throw failed;
        } catch (Exception impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        waitingSinceNanos = nanoTime.getAsLong();
        try {
            return super.read(bytes, from, length);
        } catch (IOException lost) {
            broken = true;
            throw lost;
        } finally {
            waitingSinceNanos = null;
        }
    }

    @Override
    public void close() throws IOException {
        polls.cancel();
        super.close();
    }
}
