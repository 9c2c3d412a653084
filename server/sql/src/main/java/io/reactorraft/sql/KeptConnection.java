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
 * Runs calls in turn on one connection, and replaces the connection when it fails or hangs. An attempt to connect belongs to no call, so a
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

    /** While calls wait, an attempt to connect is joined by another after this time. */
    static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    /** Unanswered attempts. None is cancelled: JDBC has no way, and drivers of R2DBC lose the connection that is on its way. */
    static final int MAX_ATTEMPTS = 64;

    /** Further attempts are a {@link #TIMEOUT} apart, so that a server which is silent for half an hour does not use them all up. */
    static final int QUICK_ATTEMPTS = 16;

    private final Mono<Link> connector;
    private final Scheduler serial;
    private final AtomicInteger calls = new AtomicInteger();
    private final Deque<Call<?>> waiting = new ArrayDeque<>();
    private final Sinks.Empty<Void> released = Sinks.empty();

    private @Nullable Link link;
    private @Nullable Call<?> running;
    private @Nullable Disposable connectPause;
    private int attempts;
    private long lastUsedNanos;
    private int closingLinks;
    private boolean closed;

    KeptConnection(Mono<Link> connector, Scheduler serial) {
        this.connector = connector;
        this.serial = serial;
    }

    /** Any error of the work costs the connection, except a {@link SchemaException}. */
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
            }
        }
    }

    private void connect() {
        if (connectPause != null) {
            return;
        }
        if (attempts == MAX_ATTEMPTS) {
            failWaiting(new DatabaseException(MAX_ATTEMPTS
                    + " attempts to connect to the database have no answer. Give the driver or its pool a timeout."));
            return;
        }
        attempts++;
        connectPause = postAfter(
                (attempts < QUICK_ATTEMPTS ? CONNECT_INTERVAL : TIMEOUT).toNanos(), () -> connectPause = null);
        connector.subscribe(arrived -> post(() -> connected(arrived)), error -> post(() -> notConnected(error)));
    }

    private void connected(Link arrived) {
        attempts--;
        endConnectPause();
        if (link == null && !closed) {
            link = arrived;
            lastUsedNanos = now();
        } else {
            awaitClosing(arrived.release());
        }
    }

    private void notConnected(Throwable error) {
        attempts--;
        endConnectPause();
        if (link == null) {
            failWaiting(Diagnosis.noConnection(error));
        }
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
                                finish(error instanceof SchemaException);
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
