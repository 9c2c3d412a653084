package io.reactorraft.internal.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.internal.threads.SerialQueue;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * The hot stream of {@link Leadership}. The loop shows changes, and the signal thread emits them, so that a subscriber
 * that blocks delays only other subscribers.
 *
 * <p>Every change goes to {@link #ahead} first and to {@link #flux} after it: leader-only work has been cancelled
 * before anybody is shown the loss.
 *
 * <p>The sinks replay their latest value. {@code onBackpressureLatest} in front of each public subscriber keeps one
 * value for it. Subscriptions happen on the signal thread, too, so the first value and later ones cannot overtake each
 * other.
 */
public final class LeadershipBroadcaster {
    private final SerialQueue signals;
    private final Sinks.Many<Leadership> leaderWork;
    private final Sinks.Many<Leadership> sink;
    private final Flux<Leadership> ahead;
    private final Flux<Leadership> flux;
    private volatile Leadership latest;
    private volatile boolean hasWorkEnded;

    public LeadershipBroadcaster(String groupId, SerialQueue signals) {
        this.signals = signals;
        this.latest = new Leadership(groupId, 0, Role.FOLLOWER, null);
        this.leaderWork = Sinks.many().replay().latestOrDefault(latest);
        this.sink = Sinks.many().replay().latestOrDefault(latest);
        this.ahead = leaderWork.asFlux().subscribeOn(signals);
        // Behind onBackpressureLatest, so that requests are served on the signal thread as well.
        Flux<Leadership> onWorker = sink.asFlux().onBackpressureLatest().subscribeOn(signals);
        this.flux = Flux.defer(() -> signals.ended() ? Flux.just(latest) : onWorker);
    }

    public Flux<Leadership> flux() {
        return flux;
    }

    /**
     * The same changes, each before anybody sees it in {@link #flux}. For subscribers with unlimited demand that return
     * at once. Completes when leader-only work ends.
     */
    Flux<Leadership> ahead() {
        return ahead;
    }

    SerialQueue signals() {
        return signals;
    }

    public Leadership latest() {
        return latest;
    }

    /** Shows a change. A value that was shown is not shown again. Loop only. */
    public void show(Leadership leadership) {
        if (!leadership.equals(latest)) {
            latest = leadership;
            // Two tasks: if cancelling somebody's work fails, the loss is shown all the same.
            signals.post(() -> leaderWork.tryEmitNext(leadership)); // no effect once leader-only work has ended
            signals.post(() -> sink.tryEmitNext(leadership).orThrow());
        }
    }

    /** Cancels leader-only work for good. {@code cancelled} runs once every cancel has returned. */
    public void endLeaderWork(Runnable cancelled) {
        hasWorkEnded = true;
        cancelLeaderWork();
        signals.post(leaderWork::tryEmitComplete);
        signals.post(cancelled);
    }

    /** Cancels leader-only work until the next change, or {@link #resumeLeaderWork}. {@code cancelled} is as in {@link #endLeaderWork}. */
    void pauseLeaderWork(Runnable cancelled) {
        cancelLeaderWork();
        signals.post(cancelled);
    }

    /** Begins leader-only work again, if this node still leads. Loop only. */
    void resumeLeaderWork() {
        signals.post(resumption());
    }

    /** The same, as a task that the loop posts to the signal thread at once. Loop only. */
    Runnable resumption() {
        Leadership now = latest;
        return () -> {
            if (!hasWorkEnded) {
                leaderWork.tryEmitNext(now);
            }
        };
    }

    /** As {@link #pauseLeaderWork}, with no other signal in between. Signal thread only. */
    void pauseLeaderWorkNow() {
        cancelLeaderWork(latest);
    }

    private void cancelLeaderWork() {
        Leadership last = latest;
        signals.post(() -> cancelLeaderWork(last));
    }

    private void cancelLeaderWork(Leadership last) {
        leaderWork.tryEmitNext(new Leadership(last.groupId(), last.term(), Role.FOLLOWER, null));
    }

    /** Shows a last change, to no leader, and completes all subscribers. */
    public void end(long term) {
        endLeaderWork(() -> {});
        show(new Leadership(latest.groupId(), Math.max(term, latest.term()), Role.FOLLOWER, null));
        signals.post(() -> sink.tryEmitComplete().orThrow());
    }
}
