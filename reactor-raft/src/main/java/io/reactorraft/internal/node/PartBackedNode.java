package io.reactorraft.internal.node;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A node that passes the calls for its own state machine to the {@link RaftPart} of that state machine. */
public abstract class PartBackedNode<C, R> implements RaftNode<C, R> {

    protected abstract RaftPart<?, C, R> ownPart();

    @Override
    public Mono<Applied<R>> propose(C command) {
        return ownPart().propose(command);
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return ownPart().proposeAll(commands);
    }

    @Override
    public Mono<Session<C, R>> session() {
        return ownPart().session();
    }

    @Override
    public <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return ownPart().watch(machine -> query.get());
    }

    @Override
    public <S extends @Nullable Object> Flux<Update<S, C>> follow(
            @Nullable Position after, Supplier<? extends S> state) {
        return ownPart().follow(after, machine -> state.get());
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return ownPart().committed(after);
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Supplier<? extends T> query) {
        return ownPart().readAt(state -> query.get());
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Supplier<? extends T> query) {
        return ownPart().readAt(atLeast, state -> query.get());
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return ownPart().proposeAt(command);
    }

    @Override
    public Mono<Void> skip(long index) {
        return skip(index, Set.of());
    }
}
