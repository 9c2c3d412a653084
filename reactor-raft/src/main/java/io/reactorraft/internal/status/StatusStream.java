package io.reactorraft.internal.status;

import io.reactorraft.RaftStatus;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Carries out {@link io.reactorraft.RaftNode#statuses}. It costs nothing without a subscriber, and wakes no thread while nothing changes.
 *
 * <p><b>Threads.</b> The loop offers. Subscribers are signalled on the signal thread.
 */
public final class StatusStream {
    private final NodeContext node;
    private final Supplier<RaftStatus> latest;
    private final Broadcaster<Long> changes;
    private final AtomicInteger subscribers = new AtomicInteger();
    private final long pauseNanos;
    private @Nullable RaftStatus shown;
    private long count;

    StatusStream(NodeContext node, Supplier<RaftStatus> latest) {
        this.node = node;
        this.latest = latest;
        this.changes = new Broadcaster<>(node.signals());
        this.pauseNanos = node.config().heartbeatInterval().toNanos();
    }

    /** At each turn, and at each tick before the loop runs. A busy node's indexes change at every turn, so these wait for a later one. */
    public void offer() {
        if (subscribers.get() == 0) {
            shown = null;
            return;
        }
        RaftStatus now = latest.get();
        RaftStatus before = shown;
        if (before == null
                || !now.leadership().equals(before.leadership())
                || !now.alarms().equals(before.alarms())
                || (now.takenNanos() - before.takenNanos() >= pauseNanos && !isAlike(before, now))) {
            shown = now;
            changes.show(++count);
        }
    }

    public Flux<RaftStatus> flux() {
        return Flux.using(
                subscribers::incrementAndGet,
                counted -> of(changes.flux(), latest, node.lifecycle().closed(), node.signals()),
                counted -> subscribers.decrementAndGet());
    }

    /** Reads the status at the subscription, after each of the {@code news}, and once the node has {@code closed}. */
    public static Flux<RaftStatus> of(Flux<?> news, Supplier<RaftStatus> status, Mono<?> closed, SerialQueue signals) {
        return news.map(each -> true)
                .startWith(true)
                .takeUntilOther(closed.onErrorComplete())
                .concatWithValues(true)
                .onBackpressureLatest()
                .transform(due -> signals.ended() ? due : signals.streams().publishOn(due))
                .map(due -> status.get())
                .distinctUntilChanged(each -> each, StatusStream::isAlike);
    }

    /** The timers change all the time. */
    private static boolean isAlike(RaftStatus one, RaftStatus other) {
        return withoutTimes(one).equals(withoutTimes(other));
    }

    private static RaftStatus withoutTimes(RaftStatus status) {
        return new RaftStatus(
                status.leadership(),
                status.firstIndex(),
                status.lastIndex(),
                status.lastTerm(),
                status.commitIndex(),
                status.appliedIndex(),
                status.peers(),
                status.alarms(),
                null,
                status.parts(),
                status.rules(),
                status.catchUps(),
                0);
    }
}
