package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A part of an {@link InjectedNode}. Its calls with positions fit the life of the application as those of the node do. The other calls
 * never wait for the first group, because the locks make them, and {@code tryLock()} must keep its own time.
 */
final class InjectedPart<S extends StateMachine<C, R>, C, R> implements RaftPart<S, C, R> {
    private final RaftPart<S, C, R> part;
    private final LeadershipStreams streams;
    private final EarlyStart early;

    InjectedPart(RaftPart<S, C, R> part, LeadershipStreams streams, EarlyStart early) {
        this.part = part;
        this.streams = streams;
        this.early = early;
    }

    @Override
    public <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query) {
        return streams.failAtTheEnd(early.ifBlockedOn(part.<T>watch(query)));
    }

    @Override
    public <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Function<? super S, ? extends T> query) {
        return streams.failAtTheEnd(early.ifBlockedOn(part.<T>follow(after, query)));
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return streams.failAtTheEnd(early.ifBlockedOn(part.committed(after)));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query) {
        return early.afterFirstGroup(part.<T>readAt(query));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(
            Position atLeast, Function<? super S, ? extends T> query) {
        return early.afterFirstGroup(part.<T>readAt(atLeast, query));
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return early.afterFirstGroup(part.proposeAt(command));
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return part.propose(command);
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return part.proposeAll(commands);
    }

    @Override
    public Mono<Session<C, R>> session() {
        return part.session();
    }

    @Override
    public void beforeStop(Supplier<? extends Mono<?>> work) {
        part.beforeStop(work);
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query) {
        return part.read(consistency, query);
    }

    @Override
    public Mono<Instant> time() {
        return early.afterFirstGroup(part.time());
    }

    @Override
    public Mono<Map<String, OptionalInt>> versionsOfPeers() {
        return early.afterFirstGroup(part.versionsOfPeers());
    }
}
