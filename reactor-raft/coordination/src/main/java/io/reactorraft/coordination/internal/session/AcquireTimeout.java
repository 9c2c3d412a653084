package io.reactorraft.coordination.internal.session;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The time for which a caller waits for a lock. As with
 * {@link java.util.concurrent.locks.Lock#tryLock(long, TimeUnit)}, a free lock is acquired however short the wait is.
 * So a short wait lasts until the group has said whether the lock is free, up to {@link #FIRST_ANSWER}.
 *
 * @param nanos 0: the lock is taken only if it is free
 */
public record AcquireTimeout(long nanos) {
    public static final AcquireTimeout NONE = new AcquireTimeout(0);
    public static final AcquireTimeout UNLIMITED = new AcquireTimeout(Long.MAX_VALUE);

    /** The least time that the group gets to say whether a lock is free. */
    static final Duration FIRST_ANSWER = Duration.ofMillis(500);

    /** Without patience, a caller waits for the group's answer or error. Behind many other requests, the caller gives up after this time. */
    static final Duration LATEST_ANSWER = Duration.ofSeconds(15);

    /** More than some 292 years count as unlimited. */
    public static AcquireTimeout of(Duration limit) {
        return new AcquireTimeout(TimeUnit.NANOSECONDS.convert(limit));
    }

    boolean isNone() {
        return nanos == 0;
    }

    boolean isUnlimited() {
        return nanos == Long.MAX_VALUE;
    }

    /** Refuses the request when its time is over. On the owner's thread. */
    void enforce(LockRequest request, Scheduler owner) {
        if (!isUnlimited()) {
            over(request, owner)
                    .takeUntilOther(request.decided())
                    .subscribe(over -> request.refuse(isNone() ? unanswered(request) : late(request)));
        }
    }

    private Mono<Long> over(LockRequest request, Scheduler owner) {
        Duration limit = isNone() ? LATEST_ANSWER : Duration.ofNanos(nanos);
        Mono<Long> over = Mono.delay(limit, owner);
        return limit.compareTo(FIRST_ANSWER) >= 0
                ? over
                : Mono.firstWithSignal(over.delayUntil(tick -> request.taken()), Mono.delay(FIRST_ANSWER, owner));
    }

    private static RaftException unanswered(LockRequest request) {
        return new RaftException.Overloaded(
                "the group did not say within " + LATEST_ANSWER.toSeconds() + " s whether the lock '" + request.name()
                        + "' is free",
                Duration.ofSeconds(1));
    }

    private TimeoutException late(LockRequest request) {
        String late = "the lock '" + request.name() + "' was not acquired within " + Duration.ofNanos(nanos);
        if (request.isTaken()) {
            return new TimeoutException(late);
        }
        Throwable obstacle = request.obstacle();
        return new TimeoutException(
                late + ": " + (obstacle == null ? "the group has not answered" : obstacle.getMessage()));
    }
}
