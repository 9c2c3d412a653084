package io.reactorraft.coordination;

import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * A distributed lock for the instances of an application. The lock is held by a subscription, not by a thread. Waiters
 * acquire it in the order in which the group received their requests.
 *
 * <p>A holder can never be certain that it still holds the lock: a process that pauses for longer than its session
 * timeout loses the lock without noticing. So pass the fencing token, {@link Grant#fence}, to any system that you write
 * to.
 */
public interface FencedLock {

    /**
     * Acquires the lock, subscribes to the Mono that {@code work} returns, and releases the lock when the work completes or fails. The work
     * starts on {@link reactor.core.scheduler.Schedulers#parallel()}.
     *
     * <p>Cancelling the result ends only the wait for the lock. Work that has begun runs to its end, so a client that disconnects cannot
     * free the lock in the midst of a write. To limit the work, put a {@code timeout} inside it. Work that never ends needs
     * {@link #holdUntilCancelled}. That also holds within another lock or a named leadership, which is then released only after this work.
     *
     * <p>If the lock is lost, the work is cancelled on a separate thread, and {@code cancel()} returns before the loss
     * is reported. Cancelling does not stop a blocking call on another thread, such as a JDBC statement. Use
     * {@link #blocking} for such work.
     *
     * <p>While the group has no leader, the Mono keeps waiting. It fails with the work's own error, or with:
     *
     * <ul>
     *   <li>{@link io.reactorraft.RaftException.OutcomeUnknown} if the lock is lost or the node stops during the work.
     *   <li>{@link io.reactorraft.RaftException.Stopped} if the node stops before the work starts.
     *   <li>{@link io.reactorraft.RaftException.Rejected}, immediately, if the work or thread that holds this lock
     *       requests it again, which would deadlock.
     *   <li>{@link io.reactorraft.RaftException.Overloaded} if this process is waiting for too many locks.
     * </ul>
     *
     * <p>It also fails with {@code Rejected} if the group has too many locks. The work's own {@code Stopped} is
     * converted to {@code OutcomeUnknown}. The release of the lock is retried until the group confirms it.
     */
    <T> Mono<T> hold(Function<? super Grant, ? extends Mono<? extends T>> work);

    /** Like {@link #hold(Function)}, for work that writes to no external system and so needs no fencing token. */
    default <T> Mono<T> hold(Mono<T> work) {
        return hold(grant -> work);
    }

    /**
     * Like {@link #hold(Function)}, but cancelling the result also cancels the work. The lock is released as soon as the work's
     * {@code cancel()} has returned, even if a write of that work is still under way. With {@code Mono.never()} as the work, the lock is
     * held until the subscription is disposed of.
     */
    <T> Mono<T> holdUntilCancelled(Function<? super Grant, ? extends Mono<? extends T>> work);

    /**
     * Returns a view of this lock with an acquisition timeout, after which {@link #hold} fails with a
     * {@link java.util.concurrent.TimeoutException}. The group always gets at least 500 ms to respond, so that a free
     * lock is acquired even with a very short timeout. With zero, the lock is acquired only if it is free, and the call
     * fails if the group cannot confirm that.
     *
     * <p>That failure is {@code NotLeader} or {@code Overloaded}, or {@code Stopped} if the node has not been started.
     */
    FencedLock within(Duration patience);

    /**
     * Returns a reentrant view of this lock for blocking code, held by a platform thread or a virtual thread.
     *
     * <p>The view throws an {@link IllegalStateException} on Reactor's non-blocking threads. If the lock was lost,
     * {@code unlock()} and reentrant locking throw {@link io.reactorraft.RaftException.OutcomeUnknown}. {@code tryLock}
     * waits as described in {@link #within}. Conditions are not supported. If a thread terminates without calling
     * {@code unlock()}, the lock stays held until the node stops.
     *
     * <p>{@code tryLock()} throws if the group cannot determine whether the lock is free. {@link #hold} fails with
     * {@code Rejected} on a thread that holds this view, and any other nesting of the two deadlocks.
     */
    Lock blocking();

    /**
     * Returns the fencing token of the calling thread, which must hold this lock through {@link #blocking}. Never
     * blocks.
     *
     * @throws IllegalMonitorStateException if the thread does not hold the lock
     * @throws io.reactorraft.RaftException.OutcomeUnknown if the lock was lost
     */
    long fence();

    /**
     * Emits the id of the instance that holds the lock, or completes empty if the lock is free. The read is
     * linearizable and fails like {@link io.reactorraft.RaftNode#read}.
     */
    Mono<String> holder();
}
