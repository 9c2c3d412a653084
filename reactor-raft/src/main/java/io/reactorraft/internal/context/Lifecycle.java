package io.reactorraft.internal.context;

import io.reactorraft.Alarm;
import io.reactorraft.Ending;
import io.reactorraft.RaftException;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The life cycle of a node from its start to its end, kept as one state that changes by compare-and-set.
 *
 * <pre>
 *   NEW ──start──▶ STARTING ──opened──▶ RUNNING ──stop or failure──▶ STOPPING ──▶ CLOSED
 *    │                └──── stop, or opening failed ──────────────────▲
 *    └──────────────── stop ──────────────────────────────────────────┘
 * </pre>
 *
 * <p>The thread that wins a transition does its work, and all others wait for the result. So starting twice, stopping during the
 * start, and stopping from many threads at once each have one outcome.
 */
public final class Lifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    /** The states in the order in which a node goes through them. */
    public enum State {
        NEW,
        STARTING,
        RUNNING,
        STOPPING,
        CLOSED
    }

    private final String name;
    private final NodeThreads threads;
    private final Duration patience;
    private final SerialQueue signals;
    private volatile Mono<Void> opening = Mono.empty();
    private volatile Mono<Void> shutdown = Mono.empty();
    private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
    private final AtomicReference<Throwable> cause = new AtomicReference<>();
    private final Disposable.Swap opened = Disposables.swap();
    private final Sinks.Empty<Void> started = Sinks.empty();
    private final Sinks.Empty<Void> ready = Sinks.empty();
    private final Sinks.Empty<Void> caughtUp = Sinks.empty();
    private final Sinks.One<Ending> closed = Sinks.one();
    private final List<Alarm> leftBehind = new CopyOnWriteArrayList<>();
    private final LogFence logFence = new LogFence();
    private volatile boolean hasCaughtUp;
    private volatile Ending ending = Ending.STOPPED;

    /**
     * A node that was not started.
     *
     * @param patience how long the end waits for a subscriber that blocks the thread that signals
     */
    public Lifecycle(String name, NodeThreads threads, Duration patience) {
        this.name = name;
        this.threads = threads;
        this.patience = patience;
        this.signals = new SerialQueue(threads.signals(), this::subscriberThrew);
    }

    /**
     * Sets the work behind the transitions. Called once, before anything else.
     *
     * @param toOpen brings the node up; cancelling it stops what has not begun
     * @param toShutDown ends the node wherever it is, even one that never started; always completes
     */
    public void connect(Mono<Void> toOpen, Mono<Void> toShutDown) {
        opening = toOpen;
        shutdown = toShutDown;
    }

    /** Tells subscribers, one after another, until the node has ended. */
    public SerialQueue signals() {
        return signals;
    }

    /** An exception concerns the subscriber alone. An error ends the node. */
    private void subscriberThrew(Throwable thrown) {
        if (thrown instanceof Error) {
            fail(thrown);
        }
    }

    /** What keeps this node from a shared log after its end. */
    public LogFence logFence() {
        return logFence;
    }

    /** The end does not wait for this work any longer. Says so in the log, and by an alarm until the work is over. */
    public void leaveBehind(Alarm.Kind kind, String message, Mono<Void> work) {
        Alarm alarm = new Alarm(kind, message);
        leftBehind.add(alarm);
        LOG.warn("{} {}", name, message);
        work.onErrorComplete().subscribe(nothing -> {}, impossible -> {}, () -> leftBehind.remove(alarm));
    }

    /** What the end has left behind, and is still not over. */
    public List<Alarm> leftBehind() {
        return List.copyOf(leftBehind);
    }

    public State state() {
        return Objects.requireNonNull(state.get());
    }

    /** Starts the node once. Every caller gets the same result; once the node ends, they get the reason as an error. */
    public Mono<Void> start() {
        return Mono.defer(() -> {
            if (state.compareAndSet(State.NEW, State.STARTING)) {
                open();
            }
            boolean ends = state() == State.STOPPING || state() == State.CLOSED;
            return ends ? closed().then().onErrorComplete().then(Mono.error(this::why)) : started.asMono();
        });
    }

    private void open() {
        try {
            opened.update(opening.subscribe(nothing -> {}, this::openFailed, this::opened));
        } catch (Throwable thrown) { // Reactor does not signal fatal errors, but throws them
            openFailed(thrown);
        }
    }

    public Mono<Void> ready() {
        return Mono.defer(() -> hasCaughtUp ? caughtUp.asMono() : ready.asMono());
    }

    /** Like {@link #ready}, but it waits on after {@link #cannotBecomeReady}: a leader's snapshot may still free the node. */
    public Mono<Void> caughtUp() {
        return caughtUp.asMono();
    }

    public Mono<Ending> closed() {
        return closed.asMono();
    }

    Mono<Void> stop() {
        return Mono.defer(() -> {
            end();
            return closed.asMono().then().onErrorComplete();
        });
    }

    /** Ends a node that cannot go on. The first cause counts. */
    public void fail(Throwable error) {
        State at = state();
        if (at == State.STOPPING || at == State.CLOSED || !cause.compareAndSet(null, error)) {
            LOG.debug("{} has ended, or failed before: {}", name, error.toString());
            return;
        }
        try {
            boolean isExplained = error instanceof StartRefusedException; // its words say what to do
            LOG.error("{} fails and stops: {}", name, reason(error), isExplained ? null : error);
        } finally { // logging may fail for the same reason
            end();
        }
    }

    /**
     * Ends a running node in order, because the group goes on without it. Does nothing in any other state.
     *
     * @param saying logs why; runs if this call has an effect
     */
    public void removed(Runnable saying) {
        if (state.compareAndSet(State.RUNNING, State.STOPPING)) {
            saying.run();
            ending = Ending.REMOVED;
            shutDown();
        }
    }

    /**
     * Ends the node in whatever state it is. The states are tried in their order, so a node that moves on in between is
     * caught at the next one. A start that is under way is not waited for: what it has opened is closed like everything
     * else.
     */
    private void end() {
        boolean mine = state.compareAndSet(State.NEW, State.STOPPING)
                || state.compareAndSet(State.STARTING, State.STOPPING)
                || state.compareAndSet(State.RUNNING, State.STOPPING);
        if (mine) {
            opened.dispose();
            shutDown();
        }
    }

    /** This node has caught up with a leader for the first time. */
    public void becameReady() {
        hasCaughtUp = true;
        signals.post(caughtUp::tryEmitEmpty);
        signals.post(ready::tryEmitEmpty);
    }

    /** Whether this node has caught up with a leader since its start. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** Fails those who wait for {@link #ready}, unless this node has been ready before. The node continues to run. */
    public void cannotBecomeReady(RaftException.Stopped why) {
        signals.post(() -> ready.tryEmitError(why));
    }

    private void opened() {
        if (state.compareAndSet(State.STARTING, State.RUNNING)) {
            signals.post(started::tryEmitEmpty);
        }
    }

    private void openFailed(Throwable error) {
        boolean isNews = cause.compareAndSet(null, error);
        if (state.compareAndSet(State.STARTING, State.STOPPING)) {
            shutDown();
        } else if (isNews) {
            LOG.warn("{} was stopped while it started, and had not come up anyway: {}", name, error.toString());
        }
    }

    private void shutDown() {
        Throwable failure = cause.get();
        if (failure != null && LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory) {
            System.err.println(name + " ends: " + failure); // no log shows it
        }
        shutdown.onErrorResume(error -> {
                    LOG.warn("{} did not stop cleanly: {}", name, error.toString());
                    return Mono.empty();
                })
                .subscribe(nothing -> {}, impossible -> {}, () -> {
                    state.set(State.CLOSED);
                    finish();
                });
    }

    /** Errors are shown with their class: the message of a {@link NoClassDefFoundError} is the name of a class. */
    private static String reason(Throwable failure) {
        String message = failure.getMessage();
        return message == null || failure instanceof Error ? failure.toString() : message;
    }

    /** Whether something has made the node end, or keeps it from starting. */
    public boolean hasFailed() {
        return cause.get() != null;
    }

    /** Why nothing can be asked of this node; null if it can. */
    public @Nullable RaftException refusal() {
        return switch (state()) {
            case NEW -> new RaftException.Stopped("the node was not started yet: subscribe to start()", null);
            case STARTING, RUNNING -> null;
            case STOPPING, CLOSED -> why();
        };
    }

    /** The work, or the error that says why nothing can be asked of this node. */
    public <T> Mono<T> whileRunning(Supplier<? extends Mono<T>> work) {
        return Mono.defer(() -> {
            RaftException refused = refusal();
            return refused == null ? work.get() : Mono.error(refused);
        });
    }

    /** Why requests are refused from now on. */
    public RaftException.Stopped why() {
        Throwable failure = cause.get();
        return new RaftException.Stopped(
                failure != null
                        ? name + " failed: " + reason(failure)
                        : name + (ending == Ending.REMOVED ? " was removed from its group" : " was stopped"),
                failure);
    }

    /**
     * Tells subscribers of the end on the signal thread. If one of them blocks that, they are told on another one, so
     * that stop() completes.
     */
    private void finish() {
        Runnable late = () -> {
            leaveBehind(
                    Alarm.Kind.SUBSCRIBER_BLOCKS,
                    "has stopped, but a subscriber blocks the thread that signals; it is left behind",
                    Mono.create(free -> signals.post(free::success)));
            RaftSchedulers.offTimers().schedule(this::tellOfTheEnd);
        };
        Disposable watch = threads.timers().schedule(late, patience.toNanos(), TimeUnit.NANOSECONDS);
        signals.post(() -> {
            watch.dispose();
            tellOfTheEnd();
        });
        signals.end(threads.owned()::dispose);
    }

    /** Has an effect once. */
    private void tellOfTheEnd() {
        RaftException.Stopped why = why();
        started.tryEmitError(why); // no effect if it was emitted before
        caughtUp.tryEmitError(why);
        ready.tryEmitError(why);
        Throwable failure = cause.get();
        if (failure == null) {
            closed.tryEmitValue(ending);
        } else {
            closed.tryEmitError(failure);
        }
    }
}
