package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The operations that the coordination needs from the node on which it runs. */
public interface Group {

    /** The id of this instance. */
    String id();

    /** Completes once the node has caught up with a leader for the first time. */
    Mono<Void> ready();

    /** Completes when the node has ended, and never fails. */
    Mono<Void> ended();

    boolean leads();

    /** Has the node do this before it stops. */
    void beforeStop(Supplier<Mono<Void>> work);

    /** As {@link io.reactorraft.SelfManagedGroup#onMembershipEnd}. A node with fixed members has one membership. */
    default void onMembershipEnd(Supplier<Mono<Void>> cancelWork) {}

    /** As {@link io.reactorraft.coordination.internal.backend.Backend#onlyGroupFor}. */
    default Optional<Duration> onlyGroupFor() {
        return Optional.empty();
    }

    /** Errors: as {@link io.reactorraft.RaftNode#propose}. */
    Mono<Result> propose(Command command);

    /** Runs a query on the apply thread. Errors: as {@link io.reactorraft.RaftNode#read}. */
    <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query);

    /** As {@link io.reactorraft.RaftPart#time}. */
    default Mono<Instant> time() {
        return Mono.fromSupplier(Instant::now);
    }

    /** As {@link io.reactorraft.RaftPart#versionsOfPeers}. */
    default Mono<Map<String, OptionalInt>> versionsOfPeers() {
        return Mono.just(Map.of());
    }

    /** Whether this group can have data of release 0.3, so that {@link RulesGate} must ask for the version of the rules. */
    default boolean mayUseFirstRules() {
        return false;
    }
}
