package io.reactorraft.server.member;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.StateMachine;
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
import reactor.core.scheduler.Scheduler;

/** A part of a {@link FakeNode}, which applies at once and on the node's thread. */
final class FakePart<S extends StateMachine<C, R>, C, R> implements RaftPart<S, C, R> {
    private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

    private final S state;
    private final Scheduler applyThread;
    private final Supplier<Mono<Void>> before;
    private long index;

    /** @param before what each command and each read that is not stale waits for */
    FakePart(S state, Scheduler applyThread, Supplier<Mono<Void>> before) {
        this.state = state;
        this.applyThread = applyThread;
        this.before = before;
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return Mono.defer(before).then(Mono.fromCallable(() -> apply(command)).subscribeOn(applyThread));
    }

    private Applied<R> apply(C command) {
        index++;
        return new Applied<>(1, index, state.apply(new Committed<>(1, index, TIME, state.version(), command)));
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query) {
        return (consistency == Consistency.STALE ? Mono.<Void>empty() : Mono.defer(before))
                .then(Mono.<T>fromSupplier(() -> query.apply(state)).subscribeOn(applyThread));
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return Flux.error(new UnsupportedOperationException("the server does not use it"));
    }

    @Override
    public Mono<Session<C, R>> session() {
        return Mono.error(new UnsupportedOperationException("the server does not use it"));
    }

    @Override
    public void beforeStop(Supplier<? extends Mono<?>> work) {
        throw new UnsupportedOperationException("the server does not use it");
    }

    @Override
    public <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Function<? super S, ? extends T> state) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(
            Position atLeast, Function<? super S, ? extends T> query) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public Mono<Map<String, OptionalInt>> versionsOfPeers() {
        throw new UnsupportedOperationException("not used by these tests");
    }
}
