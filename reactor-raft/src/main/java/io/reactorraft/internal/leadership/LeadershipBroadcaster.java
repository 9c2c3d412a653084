package io.reactorraft.internal.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.internal.threads.SerialQueue;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * The hot stream of {@link Leadership}. The run loop publishes each change, and the node's signal thread emits it. So a subscriber
 * that blocks delays other subscribers, but never Raft.
 *
 * <p>Every change goes to {@link #leaderWorkFlux} first, and then to {@link #flux}. So leader-only work is cancelled before any
 * other subscriber learns that the leadership was lost.
 *
 * <p>A new subscriber receives the latest value. For a slow subscriber, {@code onBackpressureLatest} keeps only the newest value.
 * Subscribing also happens on the signal thread, so the first value and later values always arrive in order.
 */
public final class LeadershipBroadcaster {
    private final SerialQueue signals;
    private final Sinks.Many<Leadership> leaderWork;
    private final Sinks.Many<Leadership> sink;
    private final Flux<Leadership> leaderWorkFlux;
    private final Flux<Leadership> flux;
    private volatile Leadership latest;
    private volatile boolean hasWorkEnded;

    public LeadershipBroadcaster(String groupId, SerialQueue signals) {
        this.signals = signals;
        this.latest = new Leadership(groupId, 0, Role.FOLLOWER, null);
        this.leaderWork = Sinks.many().replay().latestOrDefault(latest);
        this.sink = Sinks.many().replay().latestOrDefault(latest);
        this.leaderWorkFlux = signals.streams().subscribeOn(leaderWork.asFlux());
        // subscribeOn comes last, so that requests are served on the signal thread as well.
        Flux<Leadership> onWorker = signals.streams().subscribeOn(sink.asFlux().onBackpressureLatest());
        this.flux = Flux.defer(() -> signals.ended() ? Flux.just(latest) : onWorker);
    }

    public Flux<Leadership> flux() {
        return flux;
    }

    /**
     * Emits each change before {@link #flux} does. Subscribers must request unbounded demand, and must return quickly. Completes when
     * leader-only work ends permanently.
     */
    Flux<Leadership> leaderWorkFlux() {
        return leaderWorkFlux;
    }

    SerialQueue signals() {
        return signals;
    }

    public Leadership latest() {
        return latest;
    }

    /** Publishes the leadership if it differs from the latest value. Only the run loop may call this. */
    public void publish(Leadership leadership) {
        if (!leadership.equals(latest)) {
            latest = leadership;
            // Two tasks: the loss is published even if cancelling the work throws.
            signals.post(() -> leaderWork.tryEmitNext(leadership)); // no effect once leader-only work has ended
            signals.post(() -> sink.tryEmitNext(leadership).orThrow());
        }
    }

    /** Cancels leader-only work permanently. {@code cancelled} runs after all cancellations have returned. */
    public void endLeaderWork(Runnable cancelled) {
        hasWorkEnded = true;
        cancelLeaderWork();
        signals.post(leaderWork::tryEmitComplete);
        signals.post(cancelled);
    }

    /** Cancels leader-only work until the next change or {@link #resumeLeaderWork}, and then runs {@code cancelled}. */
    void pauseLeaderWork(Runnable cancelled) {
        cancelLeaderWork();
        signals.post(cancelled);
    }

    /** Restarts leader-only work if this node is still the leader. Only the run loop may call this. */
    void resumeLeaderWork() {
        signals.post(resumeTask());
    }

    /** Returns the task that restarts leader-only work. The run loop must post the task to the signal thread immediately. */
    Runnable resumeTask() {
        Leadership now = latest;
        return () -> {
            if (!hasWorkEnded) {
                leaderWork.tryEmitNext(now);
            }
        };
    }

    /** Like {@link #pauseLeaderWork}, but cancels the work before any other signal runs. Only the signal thread may call this. */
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

    /** Publishes a final value without a leader, and completes all subscribers. */
    public void end(long term) {
        endLeaderWork(() -> {});
        publish(new Leadership(latest.groupId(), Math.max(term, latest.term()), Role.FOLLOWER, null));
        signals.post(() -> sink.tryEmitComplete().orThrow());
    }
}
