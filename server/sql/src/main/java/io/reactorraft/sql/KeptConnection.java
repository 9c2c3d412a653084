package io.reactorraft.sql;

import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Runs calls in turn on one connection, and replaces the connection when it fails, hangs or is old. An attempt to connect belongs to no call, so a
 * slow attempt serves a later call.
 *
 * <p><b>Threads.</b> Any thread may subscribe. The serial scheduler owns the state, and signals.
 */
final class KeptConnection {

    /** Calls that wait or run. */
    static final int MAX_CALLS = 256;

    /** For a call that nobody cancels. Pools give up after 30 s, and their message tells more than ours. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** A cancelled statement, or the test of a connection, may take this long before it costs the connection. */
    static final Duration GRACE = Duration.ofSeconds(1);

    /** A connection that was idle for longer is tested first. A leader's renewals come more often, and need no test. */
    static final Duration MAX_IDLE = Duration.ofSeconds(2);

    /** An older connection is replaced, as pools do by default. Its user may be rotated away, or its server may be drained. */
    static final Duration MAX_AGE = Duration.ofMinutes(30);

    /** So long, a new connection outlasts a missing table or right. Otherwise each call would log in anew until somebody mends that. */
    static final Duration FRESH = Duration.ofSeconds(5);

    /** While calls wait, an attempt to connect is joined by another after this time. */
    static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    /** After so many unanswered attempts in a row, attempts are two intervals apart. */
    static final int QUICK_ATTEMPTS = 16;

    /**
     * After so many, which takes eight minutes, they are a {@link #TIMEOUT} apart. An unanswered attempt may hold a socket: JDBC has no way
     * to cancel it, and drivers of R2DBC keep the socket if it is cancelled.
     */
    static final int FREQUENT_ATTEMPTS = 128;

    private final Mono<Link> connector;
    private final Scheduler serial;
    private final AtomicInteger calls = new AtomicInteger();
    private final Deque<Call<?>> waiting = new ArrayDeque<>();
    private final Sinks.Empty<Void> released = Sinks.empty();

    private @Nullable Link link;
    private @Nullable Link successor; // takes over between two calls
    private @Nullable Call<?> running;
    private @Nullable Disposable connectPause;
    private long attempts;
    private long lastAnsweredAttempt;
    private long connectedNanos;
    private long replaceAtNanos;
    private long lastUsedNanos;
    private int closingLinks;
    private boolean closed;

    KeptConnection(Mono<Link> connector, Scheduler serial) {
        this.connector = connector;
        this.serial = serial;
    }

    /** Any error of the work costs the connection. Even a missing table may be the fault of a user that was dropped. */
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
                // Nobody waits for the test, so it has the grace of a cancelled call.
                test.cancel();
            } else {
                waiting.remove().run(link);
                replaceIfOld();
            }
        }
    }

    /** The old connection serves until the new one is there, so an exhausted pool or a wrong password stops nothing. */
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

    private void connected(Link arrived, boolean isForAge) {
        answered();
        if ((link == null || isForAge) && successor == null && !closed) {
            successor = arrived;
        } else {
            awaitClosing(arrived.release());
        }
    }

    private void notConnected(long attempt, Throwable error) {
        if (attempt == attempts) { // the end of an older attempt says nothing of the server as it is now
            answered();
        }
        if (link == null && successor == null) {
            failWaiting(Diagnosis.noConnection(error));
        }
    }

    /** The server answers again, so the attempts of this outage do not slow those of the next one down. */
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
        // A broken connection often fails to close, and nobody can act on that.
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

    private void post(Runnable change) {
        postAfter(0, change);
    }

    private Disposable postAfter(long nanos, Runnable change) {
        return serial.schedule(
                () -> {
                    change.run();
                    advance();
                },
                Math.max(0, nanos),
                TimeUnit.NANOSECONDS);
    }

    private long now() {
        return serial.now(TimeUnit.NANOSECONDS);
    }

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
