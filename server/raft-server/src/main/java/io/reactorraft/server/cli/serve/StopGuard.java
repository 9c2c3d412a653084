package io.reactorraft.server.cli.serve;

import io.reactorraft.RaftConfig;
import io.reactorraft.server.cli.console.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Ends a server that cannot end by itself. A stop in order needs classes that are not loaded yet, and Java loads none from a jar that was
 * overwritten. Such a server also answers few requests, while its probes say that it lives. So a changed jar stops the server, and each stop
 * has a time limit. After its start, this class needs no other class of the jar.
 */
final class StopGuard {

    /** The node's grace and the ports' last answers take 10 s. systemd and Kubernetes kill after 30 s, without a reason in the log. */
    static final Duration LIMIT = RaftConfig.defaults().stopGrace().plusSeconds(17);

    /** Enough to hand the leadership over, if the classes for that are loaded. */
    static final Duration LIMIT_WITHOUT_JAR = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The end of a jar lists where its classes lie. */
    private static final int TAIL_BYTES = 64 << 10;

    private final @Nullable RandomAccessFile jar;
    private final byte[] tail;
    private final Runnable stop;
    private final PrintStream err;
    private volatile boolean asked;
    private volatile boolean overwritten;
    private long stoppingNanos;

    /** Keeps the jar open: a new file under its name, as {@code mv} and {@code install} make one, does Java no harm. */
    StopGuard(String jarPath, Runnable stop, PrintStream err) {
        this.jar = open(jarPath);
        this.tail = tail();
        this.stop = stop;
        this.err = err;
    }

    /** Watches from now on, on a thread of its own. {@code stop} begins a stop in order. */
    static StopGuard start(Runnable stop, PrintStream err) {
        StopGuard guard = new StopGuard(System.getProperty("java.class.path", ""), stop, err);
        Thread thread = new Thread(
                () -> {
                    do {
                        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                    } while (!guard.mustHalt(POLL_INTERVAL));
                    Runtime.getRuntime().halt(ExitCode.REFUSED);
                },
                "raft-stop");
        thread.setDaemon(true);
        thread.start();
        return guard;
    }

    /** Begins a stop in order, and the time limit. On any thread. */
    void stop() {
        asked = true;
        stop.run();
    }

    /** The exit code after a stop in order: a supervisor should start the new jar. */
    int exitCode(int ofServer) {
        return overwritten && ofServer == ExitCode.DONE ? ExitCode.REFUSED : ofServer;
    }

    /** Checks once whether the process must be halted. {@code passed} is the time since the previous check. */
    boolean mustHalt(Duration passed) {
        stoppingNanos += asked ? passed.toNanos() : 0;
        if (!overwritten && isChanged()) {
            overwritten = true;
            err.println("raft-server: the jar was overwritten while it ran, so this process ends: start it again");
            Thread stopping = new Thread(stop, "raft-stop-in-order"); // it may fail or hang
            stopping.setDaemon(true);
            stopping.start();
            asked = true;
        }
        Duration limit = overwritten ? LIMIT_WITHOUT_JAR : LIMIT;
        boolean late = stoppingNanos >= limit.toNanos();
        if (late && !overwritten) {
            err.println(
                    "raft-server: the stop was not done within " + limit.toSeconds() + " s, so this process ends now");
        }
        return late;
    }

    private boolean isChanged() {
        byte[] now = tail();
        return tail.length > 0 && now.length > 0 && !Arrays.equals(tail, now);
    }

    /** Empty if it cannot be read, which proves nothing. A file that has become shorter is filled with zeros. */
    private byte[] tail() {
        if (jar == null) {
            return new byte[0];
        }
        try {
            byte[] bytes = new byte[TAIL_BYTES];
            long length = jar.length();
            jar.seek(Math.max(0, length - TAIL_BYTES));
            jar.readFully(bytes, 0, (int) Math.min(length, TAIL_BYTES));
            return bytes;
        } catch (IOException unreadable) {
            return new byte[0];
        }
    }

    private static @Nullable RandomAccessFile open(String path) {
        try {
            return new RandomAccessFile(path, "r");
        } catch (IOException notOneJar) {
            return null;
        }
    }
}
