package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Grant;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** A lock of a {@link WatchedCoordination}. */
class WatchedLock implements FencedLock {
    private final FencedLock lock;
    private final CoordinationCalls calls;

    WatchedLock(FencedLock lock, CoordinationCalls calls) {
        this.lock = lock;
        this.calls = calls;
    }

    @Override
    public <T> Mono<T> hold(Function<? super Grant, ? extends Mono<? extends T>> work) {
        return watched(calls.waits().<T>measure(lock::hold, work));
    }

    @Override
    public <T> Mono<T> holdUntilCancelled(Function<? super Grant, ? extends Mono<? extends T>> work) {
        return watched(calls.waits().<T>measure(lock::holdUntilCancelled, work));
    }

    /** A hold waits for a group by itself, or has a limit of its own. */
    private <T> Mono<T> watched(Mono<T> held) {
        return calls.early().isNeeded() ? calls.early().ifWaitedFor(held) : held;
    }

    @Override
    public <T> Mono<T> hold(Mono<T> work) {
        return hold(grant -> work);
    }

    @Override
    public FencedLock within(Duration patience) {
        return new WatchedLock(lock.within(patience), calls);
    }

    @Override
    public Lock blocking() {
        return new WatchedBlockingLock(lock.blocking(), calls);
    }

    @Override
    public long fence() {
        return lock.fence();
    }

    @Override
    public Mono<String> holder() {
        return calls.request(lock.holder());
    }
}
