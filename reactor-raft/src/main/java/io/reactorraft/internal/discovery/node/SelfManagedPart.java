package io.reactorraft.internal.discovery.node;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.context.BeforeStopHooks;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.stream.FollowStream;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The {@link RaftPart} for one state machine of a {@link SelfManagedNode}. The part of a member ends with that member,
 * but the application keeps this object for the life of the node. So each call goes through {@link SelfManagedRequests} to the
 * corresponding part of the current member.
 *
 * <p><b>Threads.</b> Any.
 */
final class SelfManagedPart<S extends StateMachine<C, R>, C, R> implements RaftPart<S, C, R> {

    private final SelfManagedRequests<?, ?> requests;
    private final BeforeStopHooks lastWork;
    private final Function<LocalNode<?, ?>, RaftPart<S, C, R>> find;

    /** Caches the part of the member that was used last, so that not every request has to look the part up. */
    private volatile @Nullable Found<S, C, R> found;

    private record Found<S extends StateMachine<C, R>, C, R>(LocalNode<?, ?> member, RaftPart<S, C, R> part) {}

    SelfManagedPart(
            SelfManagedRequests<?, ?> requests,
            BeforeStopHooks lastWork,
            Function<LocalNode<?, ?>, RaftPart<S, C, R>> find) {
        this.requests = requests;
        this.lastWork = lastWork;
        this.find = find;
    }

    @SuppressWarnings("ReferenceEquality") // each membership has a node of its own
    private RaftPart<S, C, R> of(LocalNode<?, ?> member) {
        Found<S, C, R> known = found;
        if (known == null || known.member() != member) {
            known = new Found<>(member, find.apply(member));
            found = known;
        }
        return known.part();
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return requests.mono(member -> of(member).propose(command));
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return requests.flux(member -> of(member).proposeAll(commands));
    }

    @Override
    public Mono<Session<C, R>> session() {
        return requests.mono(
                member -> of(member).session().map(opened -> new MemberSession<>(requests, member, opened)));
    }

    @Override
    public void beforeStop(Supplier<? extends Mono<?>> work) {
        lastWork.add(work);
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query) {
        return requests.mono(member -> of(member).<T>read(consistency, query));
    }

    @Override
    public <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query) {
        return requests.acrossMembers(member -> of(member).<T>watch(query)).distinctUntilChanged();
    }

    @Override
    public <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Function<? super S, ? extends T> query) {
        return new FollowStream(requests.timers()).follow(this, after, query);
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return Flux.defer(() -> {
            // The stream of the next member resumes after the last command that was emitted.
            AtomicLong last = new AtomicLong(after.index());
            return requests.acrossMembers(member -> of(member).committed(after.at(last.get())))
                    .doOnNext(command -> last.set(command.index()));
        });
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query) {
        return requests.mono(member -> of(member).<T>readAt(query));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(
            Position atLeast, Function<? super S, ? extends T> query) {
        return requests.mono(member -> of(member).<T>readAt(atLeast, query));
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return requests.mono(member -> of(member).proposeAt(command));
    }

    @Override
    public Mono<Instant> time() {
        return requests.mono(member -> of(member).time());
    }

    @Override
    public Mono<Map<String, OptionalInt>> versionsOfPeers() {
        return requests.mono(member -> of(member).versionsOfPeers());
    }
}
