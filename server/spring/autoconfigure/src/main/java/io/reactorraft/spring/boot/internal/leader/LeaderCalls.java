package io.reactorraft.spring.boot.internal.leader;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

/**
 * Counts the running calls of {@link io.reactorraft.spring.LeaderOnly} methods under one leadership, and refuses new
 * calls during a shutdown or a planned handover. These wait for the running calls, so that the next leader does not
 * begin beside them.
 *
 * <p>Nested calls, which a running call makes, are still accepted, or the outer call would end half done. A stream may
 * never end, so it is cancelled when calls are refused. {@link LeaderGuards} has one counter for each leadership.
 * Thread-safe.
 */
public final class LeaderCalls {
    /** How long a handover waits for a gap between the calls before it holds new runs of jobs back. */
    static final Duration BEFORE_FIRST_HOLD = Duration.ofSeconds(2);

    /** How long new runs are held back at a time, so that one long call does not stop all jobs. */
    static final Duration MAX_HOLD = Duration.ofSeconds(20);

    /** How long the jobs run freely after a hold that has led to no gap. */
    static final Duration BETWEEN_HOLDS = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Is set while the thread executes a call. The counters of all leaderships share this variable. */
    private final ThreadLocal<Boolean> inside;

    /** The number of waiting handovers that hold new runs back. A hold refuses no ordinary call. */
    private final AtomicInteger holds = new AtomicInteger();

    private final Sinks.Empty<Void> closing = Sinks.empty();
    private final Sinks.Empty<Void> overdue = Sinks.empty();
    private final Sinks.Many<Boolean> taking = Sinks.many().replay().latestOrDefault(true);
    private Sinks.Empty<Void> refusing = Sinks.empty();
    private Sinks.@Nullable Empty<Void> idle;
    private volatile boolean isOverdue;
    private volatile boolean isCalledDirectly;

    /** The number of calls that have begun and not ended, including streams and the runs of jobs. */
    private int running;

    private int streams;

    /** The number of reasons to refuse calls: one for each handover under way, and one for a shutdown. */
    private int refusals;

    public LeaderCalls() {
        this(new ThreadLocal<>());
    }

    private LeaderCalls(ThreadLocal<Boolean> inside) {
        this.inside = inside;
    }

    /** Returns a new counter that recognizes the same nested calls, also across leaderships. */
    LeaderCalls forAnotherLeadership() {
        return new LeaderCalls(inside);
    }

    /** Counts a call, and returns true, if the call may begin. The caller must then call {@link #end}. */
    boolean begin(ContextView context) {
        expectDirectCalls();
        return begin(isInside(context));
    }

    /** Counts the run of a job, and returns true, if the run may begin. Otherwise its firing stays due. */
    public boolean beginRun() {
        return holds.get() == 0 && begin(false);
    }

    private synchronized boolean begin(boolean isNested) {
        // Even a nested call is refused once the last call has ended, since the leadership is then being given up.
        if (refusals > 0 && (!isNested || running == 0)) {
            return false;
        }
        running++;
        return true;
    }

    /** Returns whether this thread, or the subscription with this context, belongs to a running call. */
    public boolean isInside(ContextView context) {
        return inside.get() != null || context.hasKey(LeaderCalls.class);
    }

    public void end() {
        Sinks.Empty<Void> waiting = null;
        synchronized (this) {
            if (--running == 0) {
                waiting = idle;
                idle = null;
            }
        }
        if (waiting != null) {
            waiting.tryEmitEmpty();
        }
    }

    /** Runs the method with this thread marked, so that the calls which the method makes count as nested. */
    @Nullable
    Object run(Callable<@Nullable Object> method) throws Exception {
        Boolean before = inside.get();
        inside.set(true);
        try {
            return method.call();
        } finally {
            if (before == null) {
                inside.remove();
            }
        }
    }

    /** Completes as soon as calls are refused. Streams are cancelled then, since they may never end by themselves. */
    synchronized Mono<Void> refusing() {
        return refusing.asMono();
    }

    /** Returns whether new calls are accepted. They are not during a handover, or once a shutdown has begun. */
    public synchronized boolean takesCalls() {
        return refusals == 0;
    }

    /**
     * Emits whether calls are accepted, at once and at each change. Changes are emitted under this object's monitor.
     */
    public Flux<Boolean> taking() {
        return taking.asFlux();
    }

    /** Completes when calls are refused for good. */
    public Mono<Void> closing() {
        return closing.asMono();
    }

    /** Completes when the shutdown stops waiting for calls. Every publisher is cancelled then. */
    public Mono<Void> overdue() {
        return overdue.asMono();
    }

    public void cancelPublishers() {
        isOverdue = true;
        overdue.tryEmitEmpty();
    }

    /** Completes at the next moment at which no call runs. */
    public Mono<Void> idle() {
        return Mono.defer(this::nextIdle);
    }

    private synchronized Mono<Void> nextIdle() {
        if (running == 0) {
            return Mono.empty();
        }
        if (idle == null) {
            idle = Sinks.empty();
        }
        return idle.asMono();
    }

    /** Refuses new calls until {@link #resume}, and cancels the streams. */
    void refuse() {
        Sinks.Empty<Void> streams;
        synchronized (this) {
            if (refusals++ == 0) {
                taking.tryEmitNext(false);
            }
            streams = refusing;
        }
        streams.tryEmitEmpty();
    }

    synchronized void resume() {
        if (--refusals == 0) {
            refusing = Sinks.empty();
            taking.tryEmitNext(true);
        }
    }

    /** Counts the beginning of a stream with 1, and its end with -1. */
    synchronized void countStreams(int change) {
        streams += change;
    }

    /**
     * Makes a change of the leadership in a gap between calls. It waits until only streams run, and skips no call
     * meanwhile. Then it cancels the streams, and refuses calls until {@code change} has ended. The runs of jobs may
     * follow one another without a gap, so they are held back from time to time.
     */
    Mono<Void> between(Mono<Void> change) {
        return Mono.firstWithSignal(
                        idle(),
                        Flux.interval(POLL_INTERVAL)
                                .filter(tick -> hasOnlyStreams())
                                .next()
                                .then(),
                        holdNowAndThen(() -> true))
                .then(Mono.using(
                        () -> {
                            refuse();
                            return this;
                        },
                        same -> idle().then(change),
                        LeaderCalls::resume));
    }

    /** Works like {@link #between}, but also waits for the streams to end, and so cancels nothing. */
    Mono<Void> whenIdle(Mono<Void> change) {
        Mono<Boolean> ifStillIdle =
                Mono.using(this::refuseIfIdle, refuses -> refuses ? change.thenReturn(true) : Mono.empty(), refuses -> {
                    if (refuses) {
                        resume();
                    }
                });
        return Mono.firstWithSignal(idle(), holdNowAndThen(this::hasNoStreams))
                .then(ifStillIdle)
                .repeatWhenEmpty(Function.identity())
                .then();
    }

    private synchronized boolean refuseIfIdle() {
        boolean isIdle = running == 0;
        if (isIdle) {
            refuse();
        }
        return isIdle;
    }

    /**
     * Holds new runs back from time to time, and never completes. A hold is left out if it cannot lead to a gap, since
     * it would only delay the runs.
     */
    private Mono<Void> holdNowAndThen(BooleanSupplier mayHelp) {
        Mono<Long> hold =
                Mono.using(holds::incrementAndGet, count -> Mono.delay(MAX_HOLD), count -> holds.decrementAndGet());
        return Mono.defer(() -> mayHelp.getAsBoolean() ? hold : Mono.empty())
                .then(Mono.delay(BETWEEN_HOLDS))
                .repeat()
                .delaySubscription(BEFORE_FIRST_HOLD)
                .then();
    }

    private synchronized boolean hasNoStreams() {
        return streams == 0;
    }

    private synchronized boolean hasOnlyStreams() {
        return running == streams;
    }

    /**
     * Notes that the application may call methods itself: it has a method without a schedule, or a call has come that
     * is no claimed run. A handover that can wait then waits for the application's runners.
     */
    void expectDirectCalls() {
        isCalledDirectly = true;
    }

    boolean isCalledDirectly() {
        return isCalledDirectly;
    }

    public boolean isOverdue() {
        return isOverdue;
    }

    /** Refuses new calls for good. */
    public void close() {
        refuse();
        closing.tryEmitEmpty();
    }
}
