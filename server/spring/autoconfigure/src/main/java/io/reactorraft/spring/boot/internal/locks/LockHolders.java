package io.reactorraft.spring.boot.internal.locks;

import java.time.Duration;
import java.util.Map;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The threads that hold blocking locks. Without {@code await-termination}, Spring waits neither for a virtual thread nor for a task that it
 * has interrupted. If the node stopped under such a thread, its lock would stay taken until the session expires.
 */
public final class LockHolders {
    private static final Logger LOG = LoggerFactory.getLogger(LockHolders.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final Map<Thread, Integer> holds = new WeakHashMap<>();

    /** The calling thread has taken a lock. */
    synchronized void locked() {
        holds.merge(Thread.currentThread(), 1, Integer::sum);
    }

    /** The calling thread has given a lock back, or has learnt that it was lost. */
    synchronized void unlocked() {
        holds.computeIfPresent(Thread.currentThread(), (thread, count) -> count == 1 ? null : count - 1);
    }

    /** Completes once no thread but the calling one holds a lock, or after the limit. */
    public Mono<Void> awaitUnlocks(Duration limit) {
        Thread closer = Thread.currentThread();
        return Flux.interval(Duration.ZERO, POLL_INTERVAL)
                .takeWhile(poll -> isHeldBeside(closer))
                .then()
                .timeout(limit, Mono.fromRunnable(() -> warn(limit)));
    }

    private synchronized boolean isHeldBeside(Thread closer) {
        return holds.keySet().stream().anyMatch(thread -> thread.isAlive() && !thread.equals(closer));
    }

    private static void warn(Duration limit) {
        LOG.warn(
                "A thread still holds a lock after {} (reactor-raft.tuning.stop-grace), and the node stops. Other instances get the"
                        + " lock when this instance's session has expired",
                limit);
    }
}
