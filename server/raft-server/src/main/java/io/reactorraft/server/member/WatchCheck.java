package io.reactorraft.server.member;

import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.store.Watches;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Ends the watches of a member that cannot be current. Keepalives would go on while the member is cut off, or while its state machine has
 * halted. A linearizable read shows both, so the member makes one each second while somebody watches.
 *
 * <p><b>Threads.</b> All of it runs on the scheduler, which has one thread.
 */
final class WatchCheck {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Mono<?> catchUp;
    private final Watches watches;
    private final Scheduler scheduler;

    /** The number of polls since the first read after the last success, or -1 if there is no such read. */
    private long pollsInDoubt = -1;

    /** @param catchUp completes once the member has applied all that its group had committed at the subscription */
    WatchCheck(Mono<?> catchUp, Watches watches, Scheduler scheduler) {
        this.catchUp = catchUp;
        this.watches = watches;
        this.scheduler = scheduler;
    }

    /** Until it is cancelled; never fails. */
    Mono<Void> run() {
        return Flux.interval(POLL_INTERVAL, scheduler)
                .onBackpressureDrop()
                .flatMap(tick -> poll())
                .then()
                .onErrorComplete(); // stopped before it began
    }

    /** The reads go on after the last watch has ended, so that the next watch on a member that is cut off ends at once. */
    private Mono<?> poll() {
        if (pollsInDoubt < 0 && watches.count() == 0) {
            return Mono.empty();
        }
        if (POLL_INTERVAL.multipliedBy(++pollsInDoubt).compareTo(RequestGate.MAX_STALE_WATCH) >= 0) {
            watches.failAll(Problem.noLeader(
                    "this member has not caught up with a leader for " + RequestGate.MAX_STALE_WATCH.toSeconds()
                            + " s, so the watch is not current",
                    null));
        }
        // Reads overlap, so that a read which went to a lost leader does not hide the next leader.
        return catchUp.timeout(RequestGate.MAX_STALE_WATCH, scheduler)
                .publishOn(scheduler)
                .doOnSuccess(index -> pollsInDoubt = -1)
                .onErrorComplete();
    }
}
