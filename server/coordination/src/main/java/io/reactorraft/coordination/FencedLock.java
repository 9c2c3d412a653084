package io.reactorraft.coordination;

import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * A lock for all instances of an application. A subscription holds it, never a thread. Those who wait get it in the order in which the
 * group heard of them.
 *
 * <p>Nobody can be certain to hold a lock: a process that stands still for longer than its session has lost it, and does not know yet.
 * So hand the fencing token, {@link Grant#fence}, to whatever you write to.
 */
public interface FencedLock {

    /**
     * Waits for the lock, subscribes to the work, and lets go: when the work is done or fails, and on cancel. The work is subscribed to on
     * a thread of {@link reactor.core.scheduler.Schedulers#parallel()}.
     *
     * <p>If the lock is lost, the work is cancelled on a thread of its own, and {@code cancel()} has returned before anybody is told. A
     * cancel does not stop a call that blocks on another thread, such as a JDBC statement: use {@link #blocking} for such work.
     *
     * <p>Errors: the work's own; {@link io.reactorraft.RaftException.OutcomeUnknown} if the lock was lost, or the node stopped, after the
     * work had begun; {@link io.reactorraft.RaftException.Stopped} if the node stopped before; {@link
     * io.reactorraft.RaftException.Rejected} at once if work under this lock, or a thread that holds it, asks for it again and would wait
     * for itself; {@link io.reactorraft.RaftException.Overloaded} if this process waits for too many. A group without a leader is no
     * error: the lock is waited for.
     */
    <T> Mono<T> hold(Function<? super Grant, ? extends Mono<? extends T>> work);

    /** As {@link #hold(Function)}, for work that writes nowhere else. */
    default <T> Mono<T> hold(Mono<T> work) {
        return hold(grant -> work);
    }

    /**
     * The same lock, for callers who wait no longer than this. Then {@link #hold} fails with a {@link
     * java.util.concurrent.TimeoutException}. A free lock is acquired however short the patience is, so the group gets at least 500 ms to
     * say whether the lock is free. With zero the lock is taken only if it is free, and a group that cannot say so is an error.
     */
    FencedLock within(Duration patience);

    /**
     * The same lock for code that blocks, on virtual threads, too. A thread holds it, and may take it several times.
     *
     * <p>It throws an {@link IllegalStateException} on threads of Reactor that must not block. {@code unlock()}, and taking it once more,
     * throw {@link io.reactorraft.RaftException.OutcomeUnknown} if it was lost. {@code tryLock} waits as {@link #within} does. It has no
     * conditions. A thread that ends without {@code unlock()} keeps the lock until the node stops.
     */
    Lock blocking();

    /**
     * The {@link Grant#fence} of the calling thread, which holds this lock by {@link #blocking}. Never blocks.
     *
     * @throws IllegalMonitorStateException if the thread does not hold the lock
     * @throws io.reactorraft.RaftException.OutcomeUnknown if the lock was lost
     */
    default long fence() {
        throw new UnsupportedOperationException("this implementation of FencedLock has no fencing token for threads");
    }

    /**
     * The id of the instance that holds the lock; empty if the lock is free. Reflects everything that was acknowledged before. Errors: as
     * {@link io.reactorraft.RaftNode#read}.
     */
    default Mono<String> holder() {
        return Mono.error(
                new UnsupportedOperationException("this implementation of FencedLock does not know the holder"));
    }
}
