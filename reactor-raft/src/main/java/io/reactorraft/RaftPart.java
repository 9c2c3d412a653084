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
 * Gives access to a <em>part</em>: an additional state machine with its own commands that shares the group's log
 * ({@link RaftNodeBuilder#part}). Publishers behave as described in {@link RaftNode}.
 *
 * <p>If one part fails on a command, all state machines stop applying entries, including the main one. See {@link RaftNode#skip}.
 *
 * <p>A node can have parts without a main state machine. {@link RaftStatus#parts} shows version 0 for a part that is
 * not active yet, and lists the members that lack it. A member without an active part stops applying commands, and
 * cannot start from a snapshot.
 *
 * <p>Each part has its own version. See {@link StateMachine#wantedVersion} and {@link StateMachine#firstVersion}. All
 * state machines of a group share the limits on sessions. If {@link StateMachine#needsOneThread} is true for any of
 * them, they all run on one dedicated thread.
 *
 * @param <S> the type of the state machine
 * @param <C> the type of its commands
 * @param <R> the type of its results
 */
public interface RaftPart<S extends StateMachine<C, R>, C, R> {

    /**
     * Proposes a command to this part, like {@link RaftNode#propose}. If the part is not active because some members do
     * not support it yet, the command waits for up to two election timeouts. It then fails with
     * {@link RaftException.Overloaded}, which names those members.
     */
    Mono<Applied<R>> propose(C command);

    /** Proposes a stream of commands to this part, like {@link RaftNode#proposeAll}. */
    Flux<Applied<R>> proposeAll(Publisher<? extends C> commands);

    /** Opens a session for this part, like {@link RaftNode#session}. It counts towards the group's session limit. */
    Mono<Session<C, R>> session();

    /**
     * Registers work that {@link RaftNode#stop} runs first, while the node still accepts requests. The node waits for
     * it for at most a ninth of {@link RaftConfig#stopGrace}. The work does not run if the node fails or is removed.
     */
    void beforeStop(Supplier<? extends Mono<?>> work);

    /** As {@link RaftNode#read(java.util.function.Supplier)}. The query gets the state machine of this part. */
    default <T> Mono<T> read(Function<? super S, ? extends @Nullable T> query) {
        return read(Consistency.LINEARIZABLE, query);
    }

    /** As {@link #read(Function)}, with the given consistency. */
    <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query);

    /** As {@link RaftNode#watch}. The query gets the state machine of this part. */
    <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query);

    /** As {@link RaftNode#follow}, for the commands of this part. */
    <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Function<? super S, ? extends T> state);

    /**
     * As {@link RaftNode#committed}, for the commands of this part. All parts share one log, so a log position is valid for each of them.
     */
    Flux<Committed<C>> committed(Position after);

    /** As {@link RaftNode#readAt(Supplier)}. The query gets the state machine of this part. */
    <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query);

    /** As {@link RaftNode#readAt(Position, Supplier)}. The query gets the state machine of this part. */
    <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Function<? super S, ? extends T> query);

    /** Proposes a command to this part, and emits its result with its log position, like {@link RaftNode#proposeAt}. */
    Mono<Positioned<R>> proposeAt(C command);

    /**
     * Estimates the {@link Committed#time} that a command would get now, without contacting other members. The estimate
     * follows the clocks of most voters, as last known to this member. Use it to check whether a deadline in the state
     * has passed, even if this member's clock is wrong.
     */
    default Mono<Instant> time() {
        return Mono.fromSupplier(Instant::now);
    }

    /**
     * Emits the {@link StateMachine#version} of this part that each other member last reported, by member id. The
     * version is 0 for a member without the part, and empty for a member that is unreachable or still starting. A part
     * can use this to reject a request that needs a new version before raising its {@link StateMachine#wantedVersion}.
     */
    Mono<Map<String, OptionalInt>> versionsOfPeers();
}
