package io.reactorraft.spring.boot.internal.jobs;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

/**
 * Counts the calls of {@link io.reactorraft.spring.LeaderOnly} methods that run under one leadership. A planned stop takes no new ones,
 * and waits for these. What they call themselves goes on, so none ends half done.
 */
final class LeaderCalls {
    private final ThreadLocal<Boolean> inside;
    private final Sinks.Empty<Void> closing = Sinks.empty();
    private final Sinks.Empty<Void> overdue = Sinks.empty();
    private final Sinks.Empty<Void> idle = Sinks.empty();
    private int running;
    private boolean closed;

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
        if (closed && (!isPart || running == 0)) { // after the last call, the leadership is being given up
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
        boolean isLast;
        synchronized (this) {
            isLast = --running == 0 && closed;
        }
        if (isLast) {
            idle.tryEmitEmpty();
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

    /** Completes when no more calls are taken. A stream ends then, since it may have no end of its own. */
    Mono<Void> closing() {
        return closing.asMono();
    }

    /** Completes when the shutdown waits no longer. Every publisher ends then. */
    Mono<Void> overdue() {
        return overdue.asMono();
    }

    void cancelPublishers() {
        overdue.tryEmitEmpty();
    }

    /** Completes once no more calls are taken and the last call has ended. */
    Mono<Void> ended() {
        return idle.asMono();
    }

    /** Takes no more calls. */
    void close() {
        boolean isIdle;
        synchronized (this) {
            closed = true;
            isIdle = running == 0;
        }
        closing.tryEmitEmpty();
        if (isIdle) {
            idle.tryEmitEmpty();
        }
    }
}
