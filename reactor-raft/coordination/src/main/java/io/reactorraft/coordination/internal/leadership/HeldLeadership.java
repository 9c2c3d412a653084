package io.reactorraft.coordination.internal.leadership;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * One leadership as this instance holds it, with the calls that run under it. A {@link Feed} supplies the present
 * {@link Tenure}, which has the token and the signal of loss. The count of calls outlasts a tenure, because a blocking
 * call cannot be cancelled.
 *
 * <p>A shutdown or a planned handover <em>drains</em> the leadership: it rejects new calls and waits for the running
 * calls, so that they do not overlap with the calls of the next leader. Nested calls, which a running call makes, are
 * still accepted, or the outer call would end half done. A stream may never end, so draining cancels it. Thread-safe.
 */
public final class HeldLeadership {
    /** How long a handover waits for a gap between the calls before it holds new runs of jobs back. */
    static final Duration BEFORE_FIRST_HOLD = Duration.ofSeconds(2);

    /** How long new runs are held back at a time, so that one long call does not stop all jobs. */
    static final Duration MAX_HOLD = Duration.ofSeconds(20);

    /** How long the jobs run freely after a hold that has led to no gap. */
    static final Duration BETWEEN_HOLDS = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Feed feed;
    private final LeaderThreads threads;
    private final Mono<Void> ready;

    /** Is bound while the thread executes a call. All leaderships of an application share it. */
    private final ScopedValue<Boolean> inside;

    /** The number of waiting handovers that hold new runs back. A hold refuses no ordinary call. */
    private final AtomicInteger holds = new AtomicInteger();

    private final Sinks.Empty<Void> closing = Sinks.empty();
    private final Sinks.Empty<Void> overdue = Sinks.empty();
    private final Sinks.Many<Boolean> taking = Sinks.many().replay().latestOrDefault(true);
    private volatile Sinks.Empty<Void> draining = Sinks.empty();
    private Sinks.@Nullable Empty<Void> idle;
    private volatile boolean isOverdue;
    private volatile boolean isCalledDirectly;

    /** The number of calls that have begun and not ended, including streams and the runs of jobs. */
    private int running;

    private int streams;

    /** The number of reasons to refuse calls: one for each handover under way, and one for a shutdown. */
    private int refusals;

    /** The source of a leadership: {@link RaftTerms} or a {@link Campaign}. Any thread may call its methods. */
    public interface Feed {
        /** Is never held. It is for jobs that have their own leaderships, and whose runs only need draining. */
        Feed NONE = context -> null;

        /** Returns the tenure for a publisher with this context, or null if this instance does not lead. */
        @Nullable
        Tenure tenure(ContextView context);

        default boolean isHeld() {
            return false;
        }

        /**
         * Keeps the leadership from being moved to spread jobs, until the result is disposed of. The leadership can
         * still be lost. Returns null if this instance does not lead.
         */
        default @Nullable Disposable pin() {
            return isHeld() ? Tenure.NO_PIN : null;
        }
    }

    /** Creates the first leadership of an application. {@code ready} completes once the application has started. */
    public HeldLeadership(Feed feed, LeaderThreads threads, Mono<Void> ready) {
        this(feed, threads, ready, ScopedValue.newInstance());
    }

    private HeldLeadership(Feed feed, LeaderThreads threads, Mono<Void> ready, ScopedValue<Boolean> inside) {
        this.feed = feed;
        this.threads = threads;
        this.ready = ready;
        this.inside = inside;
    }

    /** Creates another leadership of the same application, so that nested calls are recognized across both. */
    public HeldLeadership sibling(Feed other) {
        return new HeldLeadership(other, threads, ready, inside);
    }

    public boolean isHeld() {
        return feed.isHeld();
    }

    /** Starts a call that cannot be cancelled. Returns the action that ends the call, or null if it must be skipped. */
    public @Nullable Runnable beginCall() {
        Disposable pin = feed.pin();
        return pin != null && admit(pin, Context.empty()) ? () -> release(pin) : null;
    }

    /**
     * Starts the call of a publisher, which is cancelled at a loss and when the shutdown stops waiting. A stream is
     * cancelled as soon as draining starts, unless it is nested in another call.
     *
     * @param work is called only if the call is accepted, and must not throw
     * @return the call, which must be subscribed to exactly once, or null if the call must be skipped
     */
    public <T> @Nullable Flux<T> beginPublisher(ContextView context, boolean isMultiValue, Supplier<Flux<T>> work) {
        Tenure tenure = feed.tenure(context);
        if (tenure == null || !admit(tenure.pin(), context)) {
            return null;
        }
        Flux<T> called = work.get();
        // The method that returns the publisher may have outlasted the leadership.
        Flux<T> guarded = tenure.lasts() ? tenure.guard(called, threads) : Flux.empty();
        boolean isStream = isMultiValue && !isInside(context);
        countStreams(isStream ? 1 : 0);
        return asCall(guarded, isStream ? draining.asMono() : overdue()).doFinally(signal -> {
            countStreams(isStream ? -1 : 0);
            release(tenure.pin());
        });
    }

    /** Marks the publishers within the work as nested calls, and cancels the work at the signal. */
    public <T> Flux<T> asCall(Flux<T> work, Mono<?> cancel) {
        return work.takeUntilOther(threads.after(cancel)).contextWrite(inner -> inner.put(HeldLeadership.class, true));
    }

    private boolean admit(Disposable pin, ContextView context) {
        expectDirectCalls();
        boolean isAccepted = begin(isInside(context));
        if (!isAccepted) {
            pin.dispose();
        }
        return isAccepted;
    }

    private void release(Disposable pin) {
        pin.dispose();
        end();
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
        return inside.isBound() || context.hasKey(HeldLeadership.class);
    }

    /** Ends a run that {@link #beginRun} has counted. */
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
    public @Nullable Object run(Callable<@Nullable Object> method) throws Exception {
        return ScopedValue.where(inside, true).call(method::call);
    }

    /** Returns whether new calls are accepted. They are not during a handover, or once a shutdown has begun. */
    public synchronized boolean takesCalls() {
        return refusals == 0;
    }

    /**
     * Emits whether calls are accepted, immediately and at each change. Changes are emitted under this object's monitor.
     */
    public Flux<Boolean> taking() {
        return taking.asFlux();
    }

    /** Completes when calls are rejected permanently. */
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

    /** Completes once no call runs, or immediately if this instance does not hold the leadership anyway. */
    public Mono<Void> drained() {
        return isHeld() ? idle() : Mono.empty();
    }

    /** Drains the leadership for a handover that has already started, and accepts calls again when it is over. */
    public Mono<Void> drainUntil(Mono<Void> over) {
        return Mono.defer(() -> {
            refuse();
            over.onErrorComplete().doFinally(signal -> resume()).subscribe();
            return drained();
        });
    }

    /** Rejects new calls until {@link #resume}, and cancels the streams. Always returns true. */
    private boolean refuse() {
        synchronized (this) {
            if (refusals++ == 0) {
                taking.tryEmitNext(false);
            }
        }
        draining.tryEmitEmpty(); // outside the monitor, which each cancelled stream needs
        return true;
    }

    private synchronized void resume() {
        if (--refusals == 0) {
            draining = Sinks.empty();
            taking.tryEmitNext(true);
        }
    }

    /** Counts the beginning of a stream with 1, and its end with -1. */
    private synchronized void countStreams(int change) {
        streams += change;
    }

    /**
     * Makes a change of the leadership in a gap between calls. It waits until only streams run, and skips no call
     * meanwhile. Then it cancels the streams, and refuses calls until {@code change} has ended. The runs of jobs may
     * follow one another without a gap, so they are held back from time to time.
     */
    public Mono<Void> between(Mono<Void> change) {
        Mono<Boolean> onlyStreams =
                Flux.interval(POLL_INTERVAL, threads.timer()).any(tick -> hasOnlyStreams());
        return afterStartup()
                .then(Mono.firstWithSignal(idle(), onlyStreams, holdNowAndThen(() -> true)))
                .then(Mono.using(this::refuse, refuses -> idle().then(change), refuses -> resume()));
    }

    /** Works like {@link #between}, but also waits for the streams to end, and so cancels nothing. */
    public Mono<Void> whenIdle(Mono<Void> change) {
        Mono<Boolean> ifStillIdle =
                Mono.using(this::refuseIfIdle, refuses -> refuses ? change.thenReturn(true) : Mono.empty(), refuses -> {
                    if (refuses) {
                        resume();
                    }
                });
        Mono<Void> gap = Mono.firstWithSignal(idle(), holdNowAndThen(this::hasNoStreams));
        return afterStartup()
                .then(gap.then(ifStillIdle).repeatWhenEmpty(Function.identity()))
                .then();
    }

    private synchronized boolean refuseIfIdle() {
        return running == 0 && refuse();
    }

    /**
     * Waits for the application's startup code, such as Spring Boot's runners, if that code may make calls. The other
     * instances have skipped these calls, so after an early handover no instance would make them.
     */
    private Mono<Void> afterStartup() {
        return Mono.defer(() -> isCalledDirectly ? ready : Mono.empty());
    }

    /**
     * Holds new runs back from time to time, and never completes. A hold is left out if it cannot lead to a gap, since
     * it would only delay the runs.
     */
    private Mono<Void> holdNowAndThen(BooleanSupplier mayHelp) {
        Mono<Long> hold = Mono.using(
                holds::incrementAndGet,
                count -> Mono.delay(MAX_HOLD, threads.timer()),
                count -> holds.decrementAndGet());
        return Mono.defer(() -> mayHelp.getAsBoolean() ? hold : Mono.empty())
                .then(Mono.delay(BETWEEN_HOLDS, threads.timer()))
                .repeat()
                .delaySubscription(BEFORE_FIRST_HOLD, threads.timer())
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
     * is no claimed run. A handover that can wait then waits for the application's startup.
     */
    public void expectDirectCalls() {
        isCalledDirectly = true;
    }

    public boolean isOverdue() {
        return isOverdue;
    }

    /** Rejects new calls permanently. */
    public void close() {
        refuse();
        closing.tryEmitEmpty();
    }
}
