package io.reactorraft.coordination.internal.leadership;

import io.reactorraft.coordination.internal.threads.CancelThreads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The time from gaining a leadership until losing it. Work is tied to the tenure in which it started, and is cancelled
 * at the loss even if this instance leads again a moment later.
 *
 * @param token the Raft term, or the fencing token of a grant
 * @param isValid checks whether this instance still leads with that token. It must not block
 * @param lost emits or completes at the loss. The work is cancelled on the signalling thread
 * @param completions completes the subscriber of cancelled work
 * @param pin is disposed of when the work has ended: see {@link HeldLeadership.Feed#pin}
 */
public record Tenure(long token, LongPredicate isValid, Mono<?> lost, Scheduler completions, Disposable pin) {
    static final Disposable NO_PIN = Disposables.disposed();

    boolean lasts() {
        return isValid.test(token);
    }

    /**
     * Cancels the work at the loss, and then completes. The token is also polled, because the application may keep the
     * signalling thread busy, for example with the slow cancel of another call.
     */
    <T> Flux<T> guard(Flux<T> work, LeaderThreads threads) {
        AtomicBoolean isLost = new AtomicBoolean();
        return work.cancelOn(CancelThreads.CALLER)
                .takeUntilOther(lost.doOnSuccess(signal -> isLost.set(true)))
                .concatWith(
                        Mono.defer(() -> isLost.get() ? Mono.<T>empty().hide().publishOn(completions) : Mono.empty()))
                .takeUntilOther(threads.afterLoss(() -> !lasts()));
    }
}
