package io.reactorraft.internal.stream;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.RaftPart;
import io.reactorraft.StateMachine;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** Makes the stream of {@code RaftNode.follow} of reads and committed commands. Any thread. */
public record FollowStream(Scheduler timers) {
    /** The first retry comes at once, and the second after this pause, which then doubles. */
    static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** See {@code RaftPart.follow}. */
    public <M extends StateMachine<C, ?>, S extends @Nullable Object, C> Flux<Update<S, C>> follow(
            RaftPart<M, C, ?> part, @Nullable Position after, Function<? super M, ? extends S> query) {
        // A watch waits for the node's start and for a leader, and fails only if waiting is of no use.
        Mono<?> answers = part.watch(machine -> true).next();
        Mono<Positioned<S>> read = retry(
                Mono.defer(() -> part.<S>readAt(query)),
                error -> RaftException.retryable(error) || error instanceof RaftException.Stopped,
                answers);
        return follow(after, read, part::committed);
    }

    <S extends @Nullable Object, C> Flux<Update<S, C>> follow(
            @Nullable Position after, Mono<Positioned<S>> read, Function<Position, Flux<Committed<C>>> committed) {
        return Flux.defer(() -> {
            AtomicInteger gapsInARow = new AtomicInteger();
            Function<Position, Flux<Update<S, C>>> commands =
                    from -> committed.apply(from).map(next -> {
                        gapsInARow.set(0);
                        return new Update.Next<>(from.at(next.index()), next.command(), next.time(), next.version());
                    });
            Flux<Update<S, C>> reset = read.flatMapMany(now -> Flux.concat(
                    once(new Update.Reset<S, C>(now.position(), now.value())), commands.apply(now.position())));
            AtomicReference<Flux<Update<S, C>>> next =
                    new AtomicReference<>(after == null ? reset : commands.apply(after));
            return Flux.defer(() -> next.getAndSet(reset))
                    .retryWhen(Retry.from(
                            failures -> failures.concatMap(failure -> failure.failure() instanceof GapException
                                    ? pause(gapsInARow.getAndIncrement())
                                    : Mono.error(failure.failure()))));
        });
    }

    /** {@code Mono.just} would keep the value, which is a whole state, for as long as the stream is open. */
    private static <T> Mono<T> once(T value) {
        AtomicReference<@Nullable T> held = new AtomicReference<>(value);
        return Mono.fromSupplier(() -> held.getAndSet(null));
    }

    /** Repeats a read for as long as the group has no leader, or the node has no room for it. */
    <T> Mono<T> untilAnswered(Mono<T> read) {
        return retry(read, RaftException::retryable, Mono.empty());
    }

    private <T> Mono<T> retry(Mono<T> read, Predicate<Throwable> mayPass, Mono<?> beforeRetry) {
        return read.retryWhen(Retry.from(failures -> failures.concatMap(failure -> mayPass.test(failure.failure())
                ? beforeRetry.then(pause(failure.totalRetries()))
                : Mono.error(failure.failure()))));
    }

    private Mono<Long> pause(long triesInARow) {
        if (triesInARow == 0) {
            return Mono.just(0L);
        }
        Duration doubled = FIRST_PAUSE.multipliedBy(1L << Math.min(triesInARow - 1, Short.SIZE));
        return Mono.delay(doubled.compareTo(MAX_PAUSE) < 0 ? doubled : MAX_PAUSE, timers);
    }
}
