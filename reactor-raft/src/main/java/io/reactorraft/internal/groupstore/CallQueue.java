package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.threads.SerialQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Runs an instance's calls to the store one at a time. A store usually has one connection. If the calls waited there,
 * their timeouts would include the wait, and a slow database would fail calls that it could have answered.
 *
 * <p>Work that consists of several calls can take one turn for all of them. Its calls then do not queue again. Work that
 * has begun is not cancelled with its caller, since a cancelled call may cost the connection, and its answer is needed
 * to know the record.
 *
 * <p><b>Threads.</b> Any thread may subscribe. The state changes on the control queue.
 */
final class CallQueue {

    /** The maximum number of turns that wait. Each of the few callers has one turn at a time. */
    static final int MAX_WAITING = 64;

    private final SerialQueue control;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean isRunning;

    CallQueue(SerialQueue control) {
        this.control = control;
    }

    /** Subscribes to the work after all earlier work has ended. The work must end in bounded time. */
    <T> Mono<T> inTurn(Mono<T> work) {
        return queued(work, false);
    }

    /** As {@link #inTurn}, but the work waits only for the running work. */
    <T> Mono<T> first(Mono<T> work) {
        return queued(work, true);
    }

    private <T> Mono<T> queued(Mono<T> work, boolean goesFirst) {
        return Mono.deferContextual(callers -> {
            if (callers.hasKey(this)) {
                return work;
            }
            Sinks.One<T> result = Sinks.one();
            Runnable turn = () -> work.contextWrite(own -> own.put(this, result))
                    .doFinally(signal -> control.post(this::runNext))
                    .subscribe(result::tryEmitValue, result::tryEmitError, result::tryEmitEmpty);
            control.post(() -> {
                if (!enter(turn, goesFirst)) {
                    result.tryEmitError(new IllegalStateException(MAX_WAITING + " calls already wait for the store"));
                }
            });
            return result.asMono().doOnCancel(() -> control.post(() -> waiting.remove(turn)));
        });
    }

    private boolean enter(Runnable turn, boolean goesFirst) {
        if (goesFirst) {
            waiting.addFirst(turn);
        } else if (waiting.size() < MAX_WAITING) {
            waiting.addLast(turn);
        } else {
            return false;
        }
        if (!isRunning) {
            runNext();
        }
        return true;
    }

    private void runNext() {
        isRunning = !waiting.isEmpty();
        if (isRunning) {
            waiting.remove().run();
        }
    }
}
