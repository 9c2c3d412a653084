package io.reactorraft;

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
 * A part of the group's state, beside the application's own: a state machine with its own commands ({@link RaftNodeBuilder#part}). What
 * {@link RaftNode} says of publishers holds here, too.
 *
 * <p>If the state machine of one part fails on a command, all halt, the application's included: see {@link RaftNode#skip}.
 *
 * @param <S> the state machine
 * @param <C> its commands
 * @param <R> its results
 */
public interface RaftPart<S extends StateMachine<C, R>, C, R> {

    /**
     * As {@link RaftNode#propose}. While the group does not have the part, because some members do not know it yet, the command waits
     * for two election timeouts. Then it fails with {@link RaftException.Overloaded}, which names these members.
     */
    Mono<Applied<R>> propose(C command);

    /** As {@link RaftNode#proposeAll}. */
    Flux<Applied<R>> proposeAll(Publisher<? extends C> commands);

    /** As {@link RaftNode#session}. It counts among the sessions of the group. */
    Mono<Session<C, R>> session();

    /**
     * Has {@link RaftNode#stop} do this first, while the node still takes requests. Whatever lasts longer than a ninth of {@link
     * RaftConfig#stopGrace} is left behind. A node that fails, or is removed, does none of it.
     */
    void beforeStop(Supplier<? extends Mono<?>> work);

    /** As {@link RaftNode#read(java.util.function.Supplier)}. The query gets the state machine of this part. */
    default <T> Mono<T> read(Function<? super S, ? extends @Nullable T> query) {
        return read(Consistency.LINEARIZABLE, query);
    }

    /** As {@link #read(Function)}, with the given consistency. */
    <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query);

    /** As {@link RaftNode#watch}. The query gets the state machine of this part. */
    default <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query) {
        return Flux.error(new UnsupportedOperationException("this implementation of RaftPart has no watches"));
    }

    /** As {@link RaftNode#follow}, for the commands of this part. */
    default <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Function<? super S, ? extends T> state) {
        return Flux.error(new UnsupportedOperationException("this implementation of RaftPart has no positions"));
    }

    /** As {@link RaftNode#committed}, for the commands of this part. All parts of a group share their positions. */
    default Flux<Committed<C>> committed(Position after) {
        return Flux.error(new UnsupportedOperationException("this implementation of RaftPart has no positions"));
    }

    /** As {@link RaftNode#readAt(Supplier)}. The query gets the state machine of this part. */
    default <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftPart has no positions"));
    }

    /** As {@link RaftNode#readAt(Position, Supplier)}. The query gets the state machine of this part. */
    default <T extends @Nullable Object> Mono<Positioned<T>> readAt(
            Position atLeast, Function<? super S, ? extends T> query) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftPart has no positions"));
    }

    /** As {@link RaftNode#proposeAt}. */
    default Mono<Positioned<R>> proposeAt(C command) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftPart has no positions"));
    }

    /**
     * About the {@link Committed#time} that a command would get now. It follows the clocks of most voters, as far as this member knows
     * them. So it tells when a deadline in the state is due, even if this member's clock is wrong. No other member is asked.
     */
    default Mono<Instant> time() {
        return Mono.fromSupplier(Instant::now);
    }

    /**
     * The {@link StateMachine#version} of this part on each other member, by the member's id, as the member has last told it. The version
     * is 0 for a member without the part, and empty for a member that cannot be reached or is still starting. With it, a part can refuse
     * a request for new rules before it raises its {@link StateMachine#wantedVersion}.
     */
    default Mono<Map<String, OptionalInt>> versionsOfPeers() {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftPart does not know its peers"));
    }
}
