package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.wal.internal.files.StoreThread;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.groups.GroupLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The log's second thread. It reads entries for lagging followers and prepares segment files, so that neither delays a write. File tasks
 * have priority over queued reads, because a thousand groups may be reading while writes wait for the next segment.
 */
final class LogReader implements Executor {
    private final String name;
    private final int maxQueued;
    private final Map<Integer, Segment> segments = new ConcurrentHashMap<>();
    private final EntryReader entries = new EntryReader(segments);
    private final AtomicInteger waiting = new AtomicInteger();
    private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();
    private final StoreThread thread;
    private long seed; // log's thread

    /** Creates the reader. Its thread closes {@code last} when it stops. */
    LogReader(String name, int maxQueued, AutoCloseable last) {
        this.name = name;
        this.maxQueued = maxQueued;
        this.thread = new StoreThread(name, () -> {
            try (last) {
                entries.close();
            }
        });
    }

    /** Sets the log's checksum seed. Called on the log's thread before the first read. */
    void begin(long seed) {
        this.seed = seed;
        execute(() -> entries.seed(seed));
    }

    /** Updates the list of segments. Called on the log's thread. */
    void segments(List<Segment> current) {
        current.forEach(segment -> segments.put(segment.cycle(), segment));
        int first = current.get(0).cycle();
        if (segments.keySet().removeIf(cycle -> cycle < first)) {
            execute(entries::close);
        }
    }

    /** Reads the entries on the reading thread, and emits them there. */
    Mono<List<Entry>> read(GroupLog group, long from, long to, long maxBytes) {
        return read(() -> {
            try {
                return entries.read(group, from, to, maxBytes);
            } catch (IndexOutOfBoundsException _) { // the entries may have been moved out of a deleted segment just now
                return entries.read(group, from, to, maxBytes);
            }
        });
    }

    /** Reads the entries on the log's thread, which must not wait behind the reads of a thousand groups. */
    List<Entry> readNow(GroupLog group, long from, long to, long maxBytes) throws IOException {
        try (EntryReader own = new EntryReader(segments)) {
            own.seed(seed);
            return own.read(group, from, to, maxBytes);
        }
    }

    Mono<List<Entry>> read(Callable<List<Entry>> reading) {
        if (waiting.incrementAndGet() > maxQueued) {
            waiting.decrementAndGet();
            return Mono.error(new IllegalStateException(
                    name + ": " + maxQueued + " reads wait already (maxQueuedReads); this one was not taken"));
        }
        Sinks.One<List<Entry>> found = Sinks.unsafe().one();
        try {
            thread.execute(() -> {
                try {
                    runUrgent();
                } finally { // the node waits for the result, even if a file task has failed
                    waiting.decrementAndGet();
                    read(reading, found);
                }
            });
        } catch (RejectedExecutionException over) {
            return Mono.error(new IllegalStateException(name + " is closed", over));
        }
        return found.asMono();
    }

    private void read(Callable<List<Entry>> reading, Sinks.One<List<Entry>> found) {
        try {
            found.tryEmitValue(reading.call());
        } catch (Throwable failed) { // includes OutOfMemoryError, because the node waits for a result
            found.tryEmitError(SystemErrors.ofFile(failed, entries.file()));
            entries.close();
        }
    }

    @Override
    public void execute(Runnable task) {
        urgent.add(task);
        try {
            thread.execute(this::runUrgent);
        } catch (RejectedExecutionException over) {
            if (urgent.remove(task)) {
                throw over;
            }
        }
    }

    private void runUrgent() {
        for (Runnable task = urgent.poll(); task != null; task = urgent.poll()) {
            task.run();
        }
    }

    Mono<Void> end() {
        return thread.end();
    }
}
