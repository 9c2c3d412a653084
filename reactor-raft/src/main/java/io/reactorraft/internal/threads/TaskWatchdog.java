package io.reactorraft.internal.threads;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when code of the application blocks one of the node's threads, so that all other tasks of that thread wait.
 * It logs where the code hangs. One thread at a time.
 */
public final class TaskWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(TaskWatchdog.class);

    private final SerialQueue queue;
    private final Duration limit;
    private final Supplier<String> what;
    private long seen;
    private @Nullable Long sinceNanos;
    private boolean warned;

    /**
     * Watches a queue.
     *
     * @param limit how long a task may take
     * @param what names the code that runs there, and its node
     */
    public TaskWatchdog(SerialQueue queue, Duration limit, Supplier<String> what) {
        this.queue = queue;
        this.limit = limit;
        this.what = what;
    }

    /** Once a tick: whether a task blocks the queue. Warns once each time. */
    public boolean isBlocked(long nowNanos) {
        long done = queue.done();
        Long since = sinceNanos;
        boolean isBusy = isBusy();
        if (!isBusy || done != seen || since == null) {
            seen = done;
            sinceNanos =
                    isBusy ? (Long) nowNanos : null; // The next tick of a sleeping node may come long after this one.
            warned = false;
            return false;
        }
        boolean hangs = nowNanos - since > limit.toNanos();
        if (hangs && !warned) {
            warned = true;
            LOG.warn("{} has not returned for more than {}: {}", what.get(), limit, stack());
        }
        return hangs;
    }

    /** Whether the queue has a task, which may turn out to block it. Any thread. */
    public boolean isBusy() {
        return queue.backlog() > 0;
    }

    /** The thread of the queue's latest task, and where it is now. Any thread. */
    public String stack() {
        Thread thread = queue.runner();
        StringBuilder stack = new StringBuilder(thread == null ? "(its thread is not known)" : thread.getName());
        if (thread != null) {
            for (StackTraceElement frame : thread.getStackTrace()) {
                stack.append("\n\tat ").append(frame);
            }
        }
        return stack.toString();
    }
}
