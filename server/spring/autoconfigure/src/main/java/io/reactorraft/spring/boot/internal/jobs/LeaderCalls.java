package io.reactorraft.spring.boot.internal.jobs;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

/**
 * Counts the calls of {@link io.reactorraft.spring.LeaderOnly} methods that run under one leadership. A planned stop or handover takes no
 * new ones, and waits for these. What they call themselves goes on, so none ends half done. Thread-safe.
 */
final class LeaderCalls {
    private final ThreadLocal<Boolean> inside;
    private final Sinks.Empty<Void> closing = Sinks.empty();
    private final Sinks.Empty<Void> overdue = Sinks.empty();
    private final Sinks.Many<Boolean> taking = Sinks.many().replay().latestOrDefault(true);
    private Sinks.Empty<Void> refusing = Sinks.empty();
    private Sinks.@Nullable Empty<Void> idle;
    private volatile boolean isOverdue;
    private int running;

    /** The handovers that are under way, and one for a stop. */
    private int refusals;

    LeaderCalls() {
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
        return begin(isInside(context));
    }

    private synchronized boolean begin(boolean isPart) {
        if (refusals > 0 && (!isPart || running == 0)) { // after the last call, the leadership is being given up
            return false;
        }
        running++;
        return true;
    }

    /** Whether this is part of a call that runs, on this thread or in this subscription. */
    boolean isInside(ContextView context) {
        return inside.get() != null || context.hasKey(LeaderCalls.class);
    }

    void end() {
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

    /** Whether calls are taken: now, then at each change. Signals under this object's monitor. */
    Flux<Boolean> taking() {
        return taking.asFlux();
    }

    /** Completes when calls are refused for good. */
    Mono<Void> closing() {
        return closing.asMono();
    }

    /** Completes when the shutdown waits no longer. Every publisher ends then. */
    Mono<Void> overdue() {
        return overdue.asMono();
    }

    void cancelPublishers() {
        isOverdue = true;
        overdue.tryEmitEmpty();
    }

    /** Completes at the next moment at which no call runs. */
    Mono<Void> idle() {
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

    /** Takes no calls, waits for those that run, and takes calls again once {@code change} has ended. */
    Mono<Void> between(Mono<Void> change) {
        return Mono.using(
                () -> {
                    refuse();
                    return this;
                },
                same -> idle().then(change),
                LeaderCalls::resume);
    }

    boolean isOverdue() {
        return isOverdue;
    }

    /** Takes no more calls. */
    void close() {
        refuse();
        closing.tryEmitEmpty();
    }
}
