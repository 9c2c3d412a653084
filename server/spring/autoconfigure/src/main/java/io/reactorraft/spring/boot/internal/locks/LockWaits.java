package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Grant;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Measures how long the application waits for locks. Thread-safe. */
public final class LockWaits {
    private volatile BiConsumer<Duration, Boolean> listener = (time, isGranted) -> {};

    /** Replaces the listener, which learns the time of each wait, and whether the lock was granted. */
    public void listen(BiConsumer<Duration, Boolean> waits) {
        listener = waits;
    }

    /** Passes the work to {@code hold}, which is a method of a {@link FencedLock}. */
    <T> Mono<T> measure(
            Function<Function<Grant, Mono<? extends T>>, Mono<T>> hold,
            Function<? super Grant, ? extends Mono<? extends T>> work) {
        return Mono.defer(() -> {
            Wait wait = new Wait();
            return hold.apply(grant -> {
                        wait.end(true);
                        return work.apply(grant);
                    })
                    .doOnTerminate(() -> wait.end(false))
                    .doOnCancel(() -> wait.end(false));
        });
    }

    Wait begin() {
        return new Wait();
    }

    final class Wait {
        private final long beganNanos = System.nanoTime();
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        /** Only the first call counts. */
        void end(boolean isGranted) {
            if (hasEnded.compareAndSet(false, true)) {
                listener.accept(Duration.ofNanos(System.nanoTime() - beganNanos), isGranted);
            }
        }
    }
}
