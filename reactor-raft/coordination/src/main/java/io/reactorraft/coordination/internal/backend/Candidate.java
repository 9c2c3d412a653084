package io.reactorraft.coordination.internal.backend;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** This instance as a candidate for one leadership. It campaigns until it withdraws, also after errors. Thread-safe. */
public final class Candidate {
    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    private final Flux<?> campaign;
    private final Scheduler timer;
    private final AtomicReference<Disposable.@Nullable Swap> standing = new AtomicReference<>();

    /** @param whileLeader asks for the leadership at each subscription, and gives it up when it is cancelled */
    public Candidate(String name, Flux<?> whileLeader, Scheduler timer) {
        this.timer = timer;
        this.campaign = whileLeader.retryWhen(Retry.backoff(Long.MAX_VALUE, FIRST_PAUSE)
                .maxBackoff(MAX_PAUSE)
                .jitter(0)
                .scheduler(timer)
                .doBeforeRetry(retry -> warnOnce(name, retry)));
    }

    /** The cause may last for days, as an upgrade of the servers does. */
    private static void warnOnce(String name, Retry.RetrySignal retry) {
        if (retry.totalRetries() == 0) {
            LOG.warn(
                    "This instance cannot campaign for the leadership '{}', and keeps trying: {}",
                    name,
                    retry.failure().getMessage());
        }
    }

    /** Does nothing if this instance stands already. */
    public void stand() {
        Disposable.Swap next = Disposables.swap();
        if (standing.compareAndSet(null, next)) {
            next.update(campaign.subscribe());
        }
    }

    /** Gives the leadership up, or the wish for it. The work is cancelled on this thread. */
    public void withdraw() {
        Disposable last = standing.getAndSet(null);
        if (last != null) {
            last.dispose();
        }
    }

    /** Withdraws for a while, if this instance stands. */
    public void stepAside(Duration time) {
        Disposable.Swap last = standing.get();
        Disposable.Swap next = Disposables.swap();
        if (last != null && standing.compareAndSet(last, next)) {
            last.dispose();
            next.update(campaign.delaySubscription(time, timer).subscribe());
        }
    }
}
