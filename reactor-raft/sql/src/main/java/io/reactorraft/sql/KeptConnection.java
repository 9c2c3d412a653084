package io.reactorraft.sql;

import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Keeps one database connection for a {@link Table}, and runs the table's calls on it, one at a time. If each call
 * borrowed a connection, an exhausted pool could delay the leader's renewals until the group loses its lease.
 *
 * <p>The connection is replaced when it fails, hangs or is old. An attempt to connect is independent of the call that
 * caused it. So a login that takes longer than the caller waits still serves a later call.
 *
 * <p><b>Threads.</b> Any thread may subscribe. Changes of the state run one at a time, on the thread of a caller, of the
 * driver or of the timers. They never block, and they signal the results.
 */
final class KeptConnection {

    /** The maximum number of calls that wait or run. A further call fails at once. */
    static final int MAX_CALLS = 256;

    /**
     * The timeout of a call that its caller does not cancel. It is longer than the 30 s after which pools give up,
     * because a pool's error message says more than a plain timeout.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    /**
     * How long a cancelled call or the test of a connection may run, from its start, before the connection is aborted.
     */
    static final Duration GRACE = Duration.ofSeconds(1);

    /**
     * A connection that was idle for longer is tested before its next call. A leader renews more often, so its renewals
     * need no test.
     */
    static final Duration MAX_IDLE = Duration.ofSeconds(2);

    /**
     * The age at which a connection is replaced, as pools do by default. The connection's credentials may have been
     * rotated, or its server may be being drained.
     */
    static final Duration MAX_AGE = Duration.ofMinutes(30);

    /**
     * Up to this age, a connection is kept after a {@link SchemaException}. Otherwise every call would log in again
     * until an operator mends the table or the rights.
     */
    static final Duration FRESH = Duration.ofSeconds(5);

    /** If calls are waiting and an attempt to connect has had no answer for this time, a parallel attempt begins. */
    static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    /** After this many unanswered attempts in a row, the interval between attempts is doubled. */
    static final int QUICK_ATTEMPTS = 16;

    /**
     * After this many unanswered attempts, which take about eight minutes, the interval grows to {@link #TIMEOUT}. Each
     * unanswered attempt may hold a socket: JDBC cannot cancel an attempt, and R2DBC drivers keep the socket of a
     * cancelled attempt.
     */
    static final int FREQUENT_ATTEMPTS = 128;

    private final Mono<Link> connector;
    private final Scheduler serial;
    private final AtomicInteger calls = new AtomicInteger();
    private final Queue<Runnable> changes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingChanges = new AtomicInteger();
    private final Deque<Call<?>> waiting = new ArrayDeque<>();

    /** Completes when the store is closed and has given its connections back. */
    private final Sinks.Empty<Void> released = Sinks.empty();

    private @Nullable Link link;

    /** A new connection that replaces {@link #link} as soon as no call is running. */
    private @Nullable Link successor;

    private @Nullable Call<?> running;

    /** The timer that holds the next attempt to connect back, or null if an attempt may begin. */
    private @Nullable Disposable connectPause;

    private long attempts;

    /** The value of {@link #attempts} at the last answer. The difference is the number of unanswered attempts. */
    private long lastAnsweredAttempt;

    private long connectedNanos;
    private long replaceAtNanos;
    private long lastUsedNanos;

    /** The number of connections that are being released or aborted. {@link #close} waits for them. */
    private int closingLinks;

    private boolean closed;

    KeptConnection(Mono<Link> connector, Scheduler serial) {
        this.connector = connector;
        this.serial = serial;
    }

    /**
     * Queues the work, and emits its result. Any error of the work causes the connection to be replaced, except as
     * {@link #FRESH} allows. Even a missing table may be the connection's fault, for example if its user was dropped.
     */
    <T> Mono<T> call(Function<Link, Mono<T>> work) {
        return Mono.defer(() -> {
            if (calls.incrementAndGet() > MAX_CALLS) {
                calls.decrementAndGet();
                return Mono.error(new DatabaseException(MAX_CALLS + " calls already wait for the database."));
            }
            Call<T> call = new Call<>(work);
            post(() -> waiting.add(call));
            return call.result
                    .asMono()
                    .doOnCancel(() -> post(call::cancel))
                    .timeout(
                            TIMEOUT,
                            Mono.error(() -> new DatabaseException(
                                    "The database or its pool has not answered for " + TIMEOUT.toSeconds() + " s.")),
                            serial)
                    .doFinally(signal -> calls.decrementAndGet());
        });
    }

    Mono<Void> close() {
        return Mono.defer(() -> {
            post(() -> {
                closed = true;
                endConnectPause();
                if (running != null) {
                    running.result.tryEmitError(closedError());
                    running.cancel();
                }
            });
            return released.asMono();
        });
    }

    /** Takes the next step after each change of the state: switches connections, closes, connects or starts a call. */
    private void advance() {
        if (closed) {
            failWaiting(closedError());
        }
        if (running != null) {
            return;
        }
        if (successor != null) {
            dropLink(Link::release);
            link = successor;
            successor = null;
            connectedNanos = now();
            lastUsedNanos = now();
            replaceAtNanos = now() + MAX_AGE.toNanos();
        }
        if (closed) {
            dropLink(Link::release);
            if (closingLinks == 0) {
                released.tryEmitEmpty();
            }
        } else if (!waiting.isEmpty()) {
            if (link == null) {
                connect();
            } else if (now() - lastUsedNanos > MAX_IDLE.toNanos()) {
                Call<?> test = new Call<>(idle -> idle.query("SELECT 1", List.of()));
                test.run(link);
                // Cancelling sets the test's deadline: the connection is aborted unless it answers within GRACE.
                test.cancel();
            } else {
                waiting.remove().run(link);
                replaceIfOld();
            }
        }
    }

    /**
     * Begins to replace an old connection. The old connection serves until the new connection is open, so an exhausted
     * pool or a wrong password stops no call.
     */
    private void replaceIfOld() {
        if (now() - replaceAtNanos >= 0) {
            replaceAtNanos = now() + MAX_AGE.toNanos();
            connect();
        }
    }

    private void connect() {
        if (connectPause != null) {
            return;
        }
        long attempt = ++attempts;
        boolean isForAge = link != null;
        connectPause = postAfter(pauseAfter(attempt - lastAnsweredAttempt).toNanos(), () -> connectPause = null);
        connector.subscribe(
                arrived -> post(() -> connected(arrived, isForAge)), error -> post(() -> notConnected(attempt, error)));
    }

    private static Duration pauseAfter(long unanswered) {
        if (unanswered < QUICK_ATTEMPTS) {
            return CONNECT_INTERVAL;
        }
        return unanswered < FREQUENT_ATTEMPTS ? CONNECT_INTERVAL.multipliedBy(2) : TIMEOUT;
    }

    /** Accepts a new connection, or releases it if a parallel attempt has won or the store is closed. */
    private void connected(Link arrived, boolean isForAge) {
        answered();
        if ((link == null || isForAge) && successor == null && !closed) {
            successor = arrived;
        } else {
            awaitClosing(arrived.release());
        }
    }

    private void notConnected(long attempt, Throwable error) {
        // Only the latest attempt counts. The failure of an older attempt says nothing about the server's present
        // state.
        if (attempt == attempts) {
            answered();
        }
        if (link == null && successor == null) {
            failWaiting(Diagnosis.noConnection(error));
        }
    }

    /** Resets the backoff, so that the attempts of this outage do not slow down the reconnect after the next outage. */
    private void answered() {
        lastAnsweredAttempt = attempts;
        endConnectPause();
    }

    private void endConnectPause() {
        if (connectPause != null) {
            connectPause.dispose();
            connectPause = null;
        }
    }

    private void dropLink(Function<Link, Mono<Void>> how) {
        if (link != null) {
            awaitClosing(how.apply(link));
            link = null;
        }
    }

    private void awaitClosing(Mono<Void> closing) {
        closingLinks++;
        Runnable done = () -> post(() -> closingLinks--);
        // A broken connection often fails to close. The error is ignored, because nothing can be done about it.
        closing.timeout(GroupStore.PATIENCE, serial).subscribe(null, error -> done.run(), done);
    }

    private void failWaiting(Throwable error) {
        while (!waiting.isEmpty()) {
            waiting.remove().result.tryEmitError(error);
        }
    }

    private static DatabaseException closedError() {
        return new DatabaseException("The store is closed.");
    }

    /** Runs the change on this thread, unless another thread is running changes. Each write of the group waits for two of them. */
    private void post(Runnable change) {
        changes.add(change);
        if (pendingChanges.getAndIncrement() != 0) {
            return;
        }
        do {
            runAndSurvive(changes.remove());
            runAndSurvive(this::advance);
        } while (pendingChanges.decrementAndGet() != 0);
    }

    private static void runAndSurvive(Runnable step) {
        try {
            step.run();
        } catch (Throwable ofSubscriber) { // even after an Error, the later changes must run
            Operators.onErrorDropped(ofSubscriber, Context.empty());
        }
    }

    private Disposable postAfter(long nanos, Runnable change) {
        Disposable.Swap timer = Disposables.swap();
        Runnable unlessCancelled = () -> {
            if (!timer.isDisposed()) {
                change.run();
            }
        };
        timer.update(serial.schedule(() -> post(unlessCancelled), Math.max(0, nanos), TimeUnit.NANOSECONDS));
        return timer;
    }

    private long now() {
        return serial.now(TimeUnit.NANOSECONDS);
    }

    /** One queued or running piece of work, with the sink for its result. */
    private final class Call<T> {

        private final Function<Link, Mono<T>> work;
        private final Sinks.One<T> result = Sinks.one();
        private long beganNanos;

        Call(Function<Link, Mono<T>> work) {
            this.work = work;
        }

        void run(Link on) {
            running = this;
            beganNanos = now();
            Mono.defer(() -> work.apply(on))
                    .singleOptional()
                    .subscribe(
                            value -> post(() -> {
                                finish(true);
                                value.ifPresentOrElse(result::tryEmitValue, result::tryEmitEmpty);
                            }),
                            error -> post(() -> {
                                finish(error instanceof SchemaException && now() - connectedNanos < FRESH.toNanos());
                                result.tryEmitError(error);
                            }));
        }

        /** Removes a waiting call. A running call may finish within its grace, and otherwise loses the connection. */
        void cancel() {
            if (!waiting.remove(this) && equals(running)) {
                postAfter(beganNanos + GRACE.toNanos() - now(), () -> finish(false));
            }
        }

        private void finish(boolean keepConnection) {
            if (equals(running)) {
                running = null;
                lastUsedNanos = now();
                if (!keepConnection) {
                    dropLink(Link::abort);
                }
            }
        }
    }
}
