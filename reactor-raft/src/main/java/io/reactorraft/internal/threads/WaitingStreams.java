package io.reactorraft.internal.threads;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Moves the subscribers of hot streams to the signal thread, which another subscriber may block. Nothing can be taken out of that thread's
 * queue. So once the queue is long, a stream's tasks wait here instead, where a cancellation removes them.
 *
 * <p>The tasks keep their place among the queue's other tasks, so a subscriber misses no later change and gets no outdated value. Tasks that
 * come in a row share one {@link Place} in the queue. So cancelled streams leave at most one empty place for each other task.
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
    private final Object lock = new Object();
    private @Nullable Place newest; // guarded by lock; null once it runs
    private int waiting; // guarded by lock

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
        synchronized (lock) {
            return waiting;
        }
    }

    /** Returns false if the task may go straight into the queue. */
    private boolean holdBack(OfStream stream, Runnable task) {
        if (signals.backlog() < MAX_BACKLOG) {
            return false;
        }
        synchronized (lock) {
            if (stream.isDisposed()) {
                return false;
            }
            if (newest != null && newest.number == signals.posted()) {
                newest.add(stream, task);
                return true;
            }
            Place place = new Place(signals.posted() + 1);
            place.add(stream, task);
            newest = place;
            signals.post(place); // under the lock, so that no task joins a place that is not in the queue yet
        }
        return true;
    }

    /** One task of the queue, which runs the streams' tasks that came in a row. */
    private final class Place implements Runnable {
        /** Equals {@link SerialQueue#posted} only while nothing else was posted since this place was created. */
        private final long number;

        private final SequencedMap<OfStream, List<Runnable>> tasks = new LinkedHashMap<>(); // guarded by lock

        Place(long number) {
            this.number = number;
        }

        void add(OfStream stream, Runnable task) {
            tasks.computeIfAbsent(stream, _ -> new ArrayList<>(1)).add(task);
            waiting += stream.places.isEmpty() ? 1 : 0;
            stream.places.add(this);
        }

        void remove(OfStream stream) {
            tasks.remove(stream);
            waiting -= stream.places.remove(this) && stream.places.isEmpty() ? 1 : 0;
        }

        @Override
        public void run() {
            for (var next = take(); next != null; next = take()) {
                for (Runnable task : next.getValue()) {
                    run(next.getKey(), task);
                }
            }
        }

        private void run(OfStream stream, Runnable task) {
            try {
                if (!stream.isDisposed()) {
                    task.run();
                }
            } catch (Throwable failed) { // a subscriber's own failure must not silence the others
                signals.report(failed);
            }
            signals.progressed();
            signals.callHelp();
        }

        private Map.@Nullable Entry<OfStream, List<Runnable>> take() {
            synchronized (lock) {
                newest = equals(newest) ? null : newest;
                var first = tasks.firstEntry();
                if (first != null) {
                    remove(first.getKey());
                }
                return first;
            }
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
        private final Set<Place> places = new HashSet<>(); // guarded by lock

        @Override
        public Disposable schedule(Runnable task) {
            return holdBack(this, task) ? this : direct.schedule(task);
        }

        @Override
        public void dispose() {
            direct.dispose();
            synchronized (lock) {
                List.copyOf(places).forEach(place -> place.remove(this));
            }
        }

        @Override
        public boolean isDisposed() {
            return direct.isDisposed();
        }
    }
}
