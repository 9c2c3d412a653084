package io.reactorraft.testkit;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.StateMachine;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import io.reactorraft.testkit.internal.cluster.WrappedNode;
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
 * The node that a {@link TestRaft} gives to the application: a real one, whose start brings up the rest of the group, and
 * whose proposals and reads fail where the test has ordered it.
 */
final class ApplicationNode<C, R> extends WrappedNode<C, R> {
    private final RaftNode<C, R> node;
    private final NextFailures failures;
    private final Mono<Void> started;

    /** @param start starts {@code node} and the rest of the group */
    ApplicationNode(RaftNode<C, R> node, NextFailures failures, Mono<Void> start) {
        super(node);
        this.node = node;
        this.failures = failures;
        this.started = start.cache();
    }

    @Override
    public Mono<Void> start() {
        return started;
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return failures.aroundProposal(node.propose(command), node.leadership());
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return failures.aroundProposal(node.proposeAll(commands), node.leadership());
    }

    @Override
    public Mono<Session<C, R>> session() {
        return failing(node.session());
    }

    private <A, B> Mono<Session<A, B>> failing(Mono<Session<A, B>> session) {
        return failures.aroundRead(session, node.leadership()).map(opened -> new FailingSession<>(opened));
    }

    @Override
    public <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type) {
        return new FailingPart<>(node.part(type));
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query) {
        Mono<T> read = node.read(consistency, query);
        return consistency == Consistency.STALE ? read : failures.aroundRead(read, node.leadership());
    }

    @Override
    public <T> Mono<T> inspect(Supplier<? extends @Nullable T> query) {
        return node.inspect(query);
    }

    @Override
    public <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return node.watch(query);
    }

    @Override
    public <S extends @Nullable Object> Flux<Update<S, C>> follow(
            @Nullable Position after, Supplier<? extends S> state) {
        return node.follow(after, state);
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return node.committed(after);
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Supplier<? extends T> query) {
        return failures.aroundRead(node.<T>readAt(query), node.leadership());
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Supplier<? extends T> query) {
        return node.readAt(atLeast, query);
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return failures.aroundProposal(node.proposeAt(command), node.leadership());
    }

    @Override
    public Mono<Long> readIndex(Consistency consistency) {
        Mono<Long> read = node.readIndex(consistency);
        return consistency == Consistency.STALE ? read : failures.aroundRead(read, node.leadership());
    }

    private final class FailingPart<S extends StateMachine<A, B>, A, B> implements RaftPart<S, A, B> {
        private final RaftPart<S, A, B> part;

        FailingPart(RaftPart<S, A, B> part) {
            this.part = part;
        }

        @Override
        public Mono<Instant> time() {
            return part.time();
        }

        @Override
        public Mono<Map<String, OptionalInt>> versionsOfPeers() {
            return part.versionsOfPeers();
        }

        @Override
        public Mono<Applied<B>> propose(A command) {
            return failures.aroundProposal(part.propose(command), node.leadership());
        }

        @Override
        public Flux<Applied<B>> proposeAll(Publisher<? extends A> commands) {
            return failures.aroundProposal(part.proposeAll(commands), node.leadership());
        }

        @Override
        public Mono<Session<A, B>> session() {
            return failing(part.session());
        }

        @Override
        public void beforeStop(Supplier<? extends Mono<?>> work) {
            part.beforeStop(work);
        }

        @Override
        public <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query) {
            return part.watch(query);
        }

        @Override
        public <T extends @Nullable Object> Flux<Update<T, A>> follow(
                @Nullable Position after, Function<? super S, ? extends T> query) {
            return part.follow(after, query);
        }

        @Override
        public Flux<Committed<A>> committed(Position after) {
            return part.committed(after);
        }

        @Override
        public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query) {
            return failures.aroundRead(part.<T>readAt(query), node.leadership());
        }

        @Override
        public <T extends @Nullable Object> Mono<Positioned<T>> readAt(
                Position atLeast, Function<? super S, ? extends T> query) {
            return part.readAt(atLeast, query);
        }

        @Override
        public Mono<Positioned<B>> proposeAt(A command) {
            return failures.aroundProposal(part.proposeAt(command), node.leadership());
        }

        @Override
        public <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query) {
            Mono<T> read = part.read(consistency, query);
            return consistency == Consistency.STALE ? read : failures.aroundRead(read, node.leadership());
        }
    }

    private final class FailingSession<A, B> implements Session<A, B> {
        private final Session<A, B> session;

        FailingSession(Session<A, B> session) {
            this.session = session;
        }

        @Override
        public Mono<Applied<B>> propose(A command) {
            return failures.aroundProposal(session.propose(command), node.leadership());
        }

        @Override
        public Mono<Positioned<B>> proposeAt(A command) {
            return failures.aroundProposal(session.proposeAt(command), node.leadership());
        }

        @Override
        public Mono<Void> close() {
            return session.close();
        }
    }
}
