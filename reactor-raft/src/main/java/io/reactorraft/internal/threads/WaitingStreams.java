package io.reactorraft.internal.threads;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Moves the subscribers of hot streams to the signal thread, which another subscriber may block. Nothing can be taken out of that thread's
 * queue. So once the queue is long, a stream's tasks wait here instead, where a cancellation removes them.
 *
 * <p><b>Threads.</b> Any.
 */
public final class WaitingStreams {
    /** Streams that wait here at once. A further subscriber is refused, on its own thread. */
    static final int MAX_WAITING = 65_536;

    /** The length up to which a stream's tasks go straight into the queue, and so the most that cancelled streams leave there. */
    static final int MAX_BACKLOG = 1_024;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final SerialQueue signals;
    private final Scheduler scheduler = new OfStreams();
    private final Map<Scheduler.Worker, List<Runnable>> waiting = new LinkedHashMap<>(); // guarded by itself
    private boolean admissionWaits; // guarded by waiting

    WaitingStreams(SerialQueue signals) {
        this.signals = signals;
    }

    /** Subscribes to the source, and requests from it, on the signal thread. */
    public <T> Flux<T> subscribeOn(Flux<T> source) {
        return limited(source.subscribeOn(scheduler));
    }

    /** Emits on the signal thread, and takes one value at a time from the source. */
    public <T> Flux<T> publishOn(Flux<T> source) {
        return limited(source.publishOn(scheduler, 1));
    }

    private <T> Flux<T> limited(Flux<T> stream) {
        return Flux.defer(() -> count() < MAX_WAITING
                ? stream
                : Flux.error(new RaftException.Overloaded(
                        MAX_WAITING + " streams wait for this node's signal thread: see whether a subscriber blocks it",
                        RETRY_AFTER)));
    }

    private int count() {
        synchronized (waiting) {
            return waiting.size();
        }
    }

    /** Returns false if the task may go straight into the queue. */
    private boolean holdBack(Scheduler.Worker worker, Runnable task) {
        boolean isFirst;
        synchronized (waiting) {
            if (worker.isDisposed() || (!admissionWaits && signals.backlog() < MAX_BACKLOG)) {
                return false;
            }
            waiting.computeIfAbsent(worker, _ -> new ArrayList<>(1)).add(task);
            isFirst = !admissionWaits;
            admissionWaits = true;
        }
        if (isFirst) {
            signals.post(this::admit);
        }
        return true;
    }

    /** The tasks join the end of the queue. If they ran now, a subscriber could get a value that was outdated before it subscribed. */
    private void admit() {
        synchronized (waiting) {
            waiting.forEach((worker, tasks) -> tasks.forEach(task -> signals.post(() -> {
                if (!worker.isDisposed()) {
                    task.run();
                }
            })));
            waiting.clear();
            admissionWaits = false;
        }
    }

    private final class OfStreams implements Scheduler {
        @Override
        public Disposable schedule(Runnable task) {
            return createWorker().schedule(task);
        }

        @Override
        public Worker createWorker() {
            return new OfStream();
        }
    }

    /** Reactor's operators cancel a worker as a whole, and never one of its tasks. */
    private final class OfStream implements Scheduler.Worker {
        private final Scheduler.Worker direct = signals.createWorker();

        @Override
        public Disposable schedule(Runnable task) {
            return holdBack(this, task) ? this : direct.schedule(task);
        }

        @Override
        public void dispose() {
            direct.dispose();
            synchronized (waiting) {
                waiting.remove(this);
            }
        }

        @Override
        public boolean isDisposed() {
            return direct.isDisposed();
        }
    }
}
