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
 * Counts the calls of {@link io.reactorraft.spring.LeaderOnly} methods that run under one leadership. A planned stop or handover takes no
 * new ones, and waits for these. What they call themselves goes on, so none ends half done. Thread-safe.
 */
public final class LeaderCalls {
    static final Duration BEFORE_FIRST_HOLD = Duration.ofSeconds(2);
    static final Duration MAX_HOLD = Duration.ofSeconds(20);
    static final Duration BETWEEN_HOLDS = Duration.ofMinutes(2);
    private static final Duration LOOK = Duration.ofMillis(50);

    private final ThreadLocal<Boolean> inside;
    private final AtomicInteger holds = new AtomicInteger();
    private final Sinks.Empty<Void> closing = Sinks.empty();
    private final Sinks.Empty<Void> overdue = Sinks.empty();
    private final Sinks.Many<Boolean> taking = Sinks.many().replay().latestOrDefault(true);
    private Sinks.Empty<Void> refusing = Sinks.empty();
    private Sinks.@Nullable Empty<Void> idle;
    private volatile boolean isOverdue;
    private volatile boolean isCalledDirectly;
    private int running;
    private int streams;

    /** The handovers that are under way, and one for a stop. */
    private int refusals;

    public LeaderCalls() {
        this(new ThreadLocal<>());
    }

    private LeaderCalls(ThreadLocal<Boolean> inside) {
        this.inside = inside;
    }

    /** Counts the calls under another leadership. What is part of a call under one of them is also part of it for the others. */
    LeaderCalls besides() {
        return new LeaderCalls(inside);
    }

    /** Whether the call may begin. Then {@link #end} has to follow. */
    boolean begin(ContextView context) {
        expectDirectCalls();
        return begin(isInside(context));
    }

    /** The same for the run of a firing, which stays due otherwise. */
    public boolean beginRun() {
        return holds.get() == 0 && begin(false);
    }

    private synchronized boolean begin(boolean isPart) {
        if (refusals > 0 && (!isPart || running == 0)) { // after the last call, the leadership is being given up
            return false;
        }
        running++;
        return true;
    }

    /** Whether this is part of a call that runs, on this thread or in this subscription. */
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

    /** Runs the method itself, so that what it calls counts as a part of it. */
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

    /** Completes when calls are refused, now or next. A stream ends then, since it may have no end of its own. */
    synchronized Mono<Void> refusing() {
        return refusing.asMono();
    }

    /** False during a handover, and from a stop on. */
    public synchronized boolean takesCalls() {
        return refusals == 0;
    }

    /** Whether calls are taken: now, then at each change. Signals under this object's monitor. */
    public Flux<Boolean> taking() {
        return taking.asFlux();
    }

    /** Completes when calls are refused for good. */
    public Mono<Void> closing() {
        return closing.asMono();
    }

    /** Completes when the shutdown waits no longer. Every publisher ends then. */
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

    /** Takes no calls until {@link #resume}. */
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

    /** A call that may have no end of its own begins, with 1, or ends, with -1. */
    synchronized void countStreams(int change) {
        streams += change;
    }

    /**
     * Waits for a moment at which only streams run, and skips no call meanwhile. Then it ends the streams, and takes no calls until
     * {@code change} has ended. Runs may follow one another without a gap, so their claims are held back now and then.
     */
    Mono<Void> between(Mono<Void> change) {
        return Mono.firstWithSignal(
                        idle(),
                        Flux.interval(LOOK)
                                .filter(look -> hasOnlyStreams())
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

    /** As {@link #between}, and waits for streams, too. So it ends no call. */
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

    /** Never completes. A hold that cannot lead to a moment without calls would only delay the runs. */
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

    /** The application has a method without a schedule, or has called one with a schedule. */
    void expectDirectCalls() {
        isCalledDirectly = true;
    }

    boolean isCalledDirectly() {
        return isCalledDirectly;
    }

    public boolean isOverdue() {
        return isOverdue;
    }

    /** Takes no more calls. */
    public void close() {
        refuse();
        closing.tryEmitEmpty();
    }
}
