package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A simulated node whose clients use a part of its state, and not the application's own. */
final class PartNode<C, R> extends WrappedNode<C, R> {
    private final RaftPart<Replica<C, R>, C, R> part;

    private PartNode(RaftNode<?, ?> node, RaftPart<Replica<C, R>, C, R> part) {
        super(node);
        this.part = part;
    }

    @SuppressWarnings("unchecked") // the class does not say what its commands and results are
    static <C, R> RaftNode<C, R> create(
            VirtualNode.Place place, Replica<C, R> replica, VirtualNode.Clockwork clockwork) {
        if (replica.machine() instanceof DiskStateMachine) {
            throw new IllegalArgumentException("a DiskStateMachine cannot be a part: leave out asPart()");
        }
        RaftNode<?, ?> node = VirtualNode.create(place, new Unused(), Map.of("simulated", replica), clockwork);
        Class<Replica<C, R>> type = (Class<Replica<C, R>>) (Class<?>) Replica.class;
        return new PartNode<>(node, node.part(type));
    }

    /** The application's own state machine, whose state never changes. */
    private static final class Unused implements StateMachine<String, String> {
        private static final String STATE = "the application's own";

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> resultCodec() {
            return Codec.utf8();
        }

        @Override
        public String apply(Committed<String> entry) {
            throw new IllegalStateException("the application gets a command of the part: " + entry);
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.utf8().encode(STATE));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.map(Codec.utf8()::decode)
                    .doOnNext(state -> {
                        if (!state.equals(STATE)) {
                            throw new IllegalStateException("the application gets the state of the part: " + state);
                        }
                    })
                    .then();
        }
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
    public <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query) {
        return part.read(consistency, state -> query.get());
    }

    @Override
    public <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return part.watch(state -> query.get());
    }

    @Override
    public <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Supplier<? extends T> query) {
        return part.follow(after, state -> query.get());
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return part.committed(after);
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Supplier<? extends T> query) {
        return part.readAt(state -> query.get());
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Supplier<? extends T> query) {
        return part.readAt(atLeast, state -> query.get());
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return part.proposeAt(command);
    }

    @Override
    public <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type) {
        throw new IllegalArgumentException("a part has no parts");
    }
}
