package io.reactorraft.client.internal.calls;

import io.reactorraft.RaftException;
import io.reactorraft.client.ClientStatus;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.connection.Network;
import io.reactorraft.client.internal.servers.Connections;
import io.reactorraft.rsocket.internal.network.QuietLog;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** Tries requests and streams again, on whichever server the client has at the time. Thread-safe. */
public final class Calls {
    /** A server takes 4,096 requests and streams on one connection. If streams took all places, it would refuse the heartbeats. */
    public static final int MAX_STREAMS = 2_048;

    /** Changes that a watch fetches ahead of its subscriber. */
    public static final int MAX_UNREAD = 64;

    /** So long an answer waits for a thread. The threads of subscribers need half of that time to grow to their limit. */
    public static final Duration THREAD_WAIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The pause between tries is an eighth of the time spent so far. So a short outage ends soon, and a long one costs little. */
    private static final int PAUSE_SHARE = 8;

    private static final long MIN_PAUSE_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 500;
    private static final Duration STREAM_PAUSE = Duration.ofMillis(100);

    private final Connections connections;
    private final Admission admission;
    private final Scheduler loop;
    private final Scheduler callbacks;
    private final Scheduler urgentCallbacks;
    private final Duration timeout;
    private final Semaphore streams = new Semaphore(MAX_STREAMS);
    private final QuietLog warnings = new QuietLog(LOG, System::nanoTime);

    public Calls(Connections connections, Admission admission, Network network, Duration timeout) {
        this.connections = connections;
        this.admission = admission;
        this.loop = network.loop();
        this.callbacks = network.callbacks();
        this.urgentCallbacks = network.urgentCallbacks();
        this.timeout = timeout;
    }

    /** A read of the application. */
    public <T> Mono<T> read(Function<Connection, Mono<T>> attempt) {
        return inTurn(Call.Effect.READ, 0, (connection, call) -> attempt.apply(connection));
    }

    /** A request of the application, with so many bytes. It waits while too many are under way. */
    public <T> Mono<T> inTurn(Call.Effect effect, int bytes, BiFunction<Connection, Call, Mono<T>> attempt) {
        return Mono.defer(() -> {
            Call call = new Call(effect);
            // A request that spent most of its time in this client's queue says nothing about the server.
            long halfTime = loop.now(TimeUnit.NANOSECONDS) + timeout.toNanos() / 2;
            AtomicBoolean beganInTime = new AtomicBoolean();
            Mono<T> tries =
                    tries(call, attempt).doFirst(() -> beganInTime.set(loop.now(TimeUnit.NANOSECONDS) - halfTime < 0));
            return limited(call, admission.admit(bytes, tries), beganInTime::get)
                    .materialize()
                    .flatMap(outcome -> Mono.just(outcome)
                            .publishOn(callbacks)
                            .timeout(THREAD_WAIT, Mono.defer(() -> untold(call, outcome.getThrowable())), loop))
                    .dematerialize();
        });
    }

    /** The subscribers that block all threads may wait for this very answer. */
    private <T> Mono<T> untold(Call call, @Nullable Throwable failure) {
        Failure why = Failure.busy("no thread for this client's subscribers came free within " + THREAD_WAIT.toSeconds()
                + " s: block in fewer subscribers at a time");
        return Mono.<T>error(failure != null ? failure : call.conclude(why)).publishOn(urgentCallbacks);
    }

    /** A request of the session, which must not wait behind the application's load. The coordination bounds these requests itself. */
    public <T> Mono<T> atOnce(Call.Effect effect, BiFunction<Connection, Call, Mono<T>> attempt) {
        return Mono.defer(() -> {
            Call call = new Call(effect);
            return limited(call, tries(call, attempt), () -> true);
        });
    }

    private <T> Mono<T> limited(Call call, Mono<T> tries, BooleanSupplier beganInTime) {
        return tries.timeout(timeout, Mono.error(() -> late(call, beganInTime.getAsBoolean())), loop)
                .onErrorMap(call::conclude)
                .as(Calls::eager);
    }

    /** RSocket sends a request only on demand, and the time runs already. So this asks for the answer at once. */
    private static <T> Mono<T> eager(Mono<T> request) {
        return request.flatMapMany(Mono::just).singleOrEmpty();
    }

    private Throwable late(Call call, boolean beganInTime) {
        String within = " within " + timeout.toMillis() + " ms";
        ClientStatus status = connections.status();
        Failure last = call.lastFailure();
        if (status.server() == null) {
            String why = Objects.requireNonNullElse(status.lastFailure(), "no server has answered");
            return Failure.unreachable("no server could be reached" + within + ": " + why);
        }
        if (last != null) {
            return last;
        }
        return beganInTime
                ? Failure.unreachable("the server at " + status.server() + " did not answer" + within)
                : Failure.busy("the request was not answered" + within
                        + ", and spent most of that time behind this client's other requests");
    }

    private <T> Mono<T> tries(Call call, BiFunction<Connection, Call, Mono<T>> attempt) {
        long began = loop.now(TimeUnit.NANOSECONDS);
        return tryOnce(call, attempt)
                .retryWhen(Retry.from(signals -> signals.concatMap(signal -> {
                    if (!(signal.failure() instanceof Failure failure) || !call.survives(failure)) {
                        return Mono.error(signal.failure());
                    }
                    long spent = TimeUnit.NANOSECONDS.toMillis(loop.now(TimeUnit.NANOSECONDS) - began);
                    long pause = Math.max(MIN_PAUSE_MILLIS, Math.min(MAX_PAUSE_MILLIS, spent / PAUSE_SHARE));
                    return Mono.delay(Duration.ofMillis(pause), loop);
                })));
    }

    private <T> Mono<T> tryOnce(Call call, BiFunction<Connection, Call, Mono<T>> attempt) {
        return connections
                .current()
                .flatMap(connection -> attempt.apply(connection, call).doOnError(error -> blame(connection, error)));
    }

    /** As {@link #sessionStream}, but fails with {@link RaftException.Overloaded} while too many streams are open. */
    public <T> Flux<T> stream(Function<Connection, Flux<T>> open) {
        return Flux.using(this::takePlace, taken -> sessionStream(open), Semaphore::release);
    }

    /** A {@link #stream} whose subscriber is the application. */
    public <T> Flux<T> watch(Function<Connection, Flux<T>> open) {
        return stream(open).publishOn(callbacks, MAX_UNREAD);
    }

    private Semaphore takePlace() {
        if (!streams.tryAcquire()) {
            String why = "this client has " + MAX_STREAMS
                    + " watches and other streams open, and opens no more: watch a shorter prefix instead of many keys";
            warnings.warn("streams", "A stream is refused: " + why);
            throw new RaftException.Overloaded(why, Duration.ofSeconds(1));
        }
        return streams;
    }

    /** Opens the stream again whenever it completes or breaks. Completes when the client is closed. */
    public <T> Flux<T> sessionStream(Function<Connection, Flux<T>> open) {
        return connections
                .current()
                .flatMapMany(connection -> open.apply(connection).doOnError(error -> blame(connection, error)))
                .doOnError(Failure.class, this::warnIfRefused)
                .onErrorComplete(error -> error instanceof Failure failure && failure.isTransient())
                .repeatWhen(ends -> ends.concatMap(end -> Mono.delay(STREAM_PAUSE, loop)))
                .onErrorMap(Failure.class, Failure::toError)
                .transform(this::untilClosed);
    }

    /** The subscriber sees only silence, and the connection looks well. */
    private void warnIfRefused(Failure failure) {
        if (failure.isTransient() && !failure.blamesServer()) {
            warnings.warn("refused", "The server refuses a stream, and the client keeps trying: " + failure.detail());
        } else if (Failure.ofType(Failure.NO_LEADER).test(failure)) {
            warnings.warn(
                    "stale",
                    "A watch or another stream is not current, and the client looks for another server: "
                            + failure.detail());
        }
    }

    public <T> Flux<T> untilClosed(Flux<T> stream) {
        return stream.onErrorComplete(RaftException.Stopped.class).takeUntilOther(connections.closed());
    }

    private void blame(Connection connection, Throwable error) {
        if (error instanceof Failure failure && failure.blamesServer()) {
            connections.doubt(connection);
        }
    }
}
