package io.reactorraft.sql;

import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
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

    /** For a call that nobody cancels, and for an attempt to connect. Pools give up after 30 s, and their message tells more than ours. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** A cancelled statement, or the test of a connection, may take this long before it costs the connection. */
    static final Duration GRACE = Duration.ofSeconds(1);

    /** A connection that was idle for longer is tested first. A leader's renewals come more often, and need no test. */
    static final Duration MAX_IDLE = Duration.ofSeconds(2);

    /** While calls wait, an attempt to connect is joined by another after this time. With the timeout, this bounds the attempts. */
    static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    private final Link.Connector connector;
    private final Scheduler serial;
    private final AtomicInteger calls = new AtomicInteger();
    private final Deque<Call<?>> waiting = new ArrayDeque<>();
    private final Set<Disposable> attempts = new HashSet<>();
    private final Sinks.Empty<Void> released = Sinks.empty();

    private @Nullable Link link;
    private @Nullable Call<?> running;
    private @Nullable Disposable youngAttempt;
    private long lastUsedNanos;
    private int closingLinks;
    private boolean closed;

    KeptConnection(Link.Connector connector, Scheduler serial) {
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
            return call.result.asMono()
                    .doOnCancel(() -> post(call::cancel))
                    .timeout(TIMEOUT, Mono.error(() -> new DatabaseException("The database or its pool has not answered for " + TIMEOUT.toSeconds() + " s.")), serial)
                    .doFinally(signal -> calls.decrementAndGet());
        });
    }

    Mono<Void> close() {
        return Mono.defer(() -> {
            post(() -> {
                closed = true;
                attempts.forEach(Disposable::dispose);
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
                test.cancel();
            } else {
                waiting.remove().run(link);
            }
        }
    }

    private void connect() {
        if (youngAttempt != null) {
            return;
        }
        Disposable.Composite attempt = Disposables.composite();
        youngAttempt = attempt;
        attempts.add(attempt);
        attempt.add(postAfter(CONNECT_INTERVAL.toNanos(), () -> youngAttempt = null));
        attempt.add(postAfter(TIMEOUT.toNanos(), () -> end(attempt)));
        Consumer<Throwable> failed = error -> post(() -> {
            if (end(attempt) && link == null) {
                failWaiting(Diagnosis.noConnection(error));
            }
        });
        try {
            attempt.add(connector.connect(arrived -> post(() -> adopt(attempt, arrived)), failed));
        } catch (RuntimeException e) {
            failed.accept(e);
        }
    }

    private void adopt(Disposable attempt, Link arrived) {
        end(attempt);
        if (link == null && !closed) {
            link = arrived;
            lastUsedNanos = now();
        } else {
            awaitClosing(arrived.release());
        }
    }

    /** Whether the attempt still counted. */
    private boolean end(Disposable attempt) {
        attempt.dispose();
        if (attempt.equals(youngAttempt)) {
            youngAttempt = null;
        }
        return attempts.remove(attempt);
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
        return serial.schedule(() -> {
            change.run();
            advance();
        }, Math.max(0, nanos), TimeUnit.NANOSECONDS);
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
            Mono.defer(() -> work.apply(on)).singleOptional().subscribe(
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
