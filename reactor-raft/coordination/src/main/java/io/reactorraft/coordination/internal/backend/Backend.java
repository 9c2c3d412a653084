package io.reactorraft.coordination.internal.backend;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.SessionNews;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The replicated state of the coordination, as one process reaches it. Everything that passes is a message, so the state may be in this
 * process or on a server. Thread-safe. Publishers signal on threads that must not block.
 */
public interface Backend {

    /** The id of this instance. A node with discovery has another id in each membership. */
    String id();

    /** Completes once the group can be asked for the first time. Never fails. */
    Mono<Void> ready();

    /** Completes when the node or the client has ended. Never fails. */
    Mono<Void> ended();

    /** Has this done before an orderly stop, while commands still reach the group. */
    void beforeStop(Supplier<Mono<Void>> work);

    /** As {@link io.reactorraft.SelfManagedGroup#onMembershipEnd}. A client is no member. */
    default void onMembershipEnd(Supplier<Mono<Void>> cancelWork) {}

    /** As {@link io.reactorraft.SelfManagedGroup#onlyGroupFor}, but zero if that is unknown. Empty: the group does not manage itself. */
    default Optional<Duration> onlyGroupFor() {
        return Optional.empty();
    }

    /** The command may be applied more than once. Errors: as {@link io.reactorraft.RaftNode#propose}. */
    Mono<Result> propose(Command command);

    /** Whether {@link #propose} takes a batch of acquires and releases now. */
    default boolean takesBatches() {
        return false;
    }

    /** Errors: as {@link io.reactorraft.RaftNode#read}. */
    Mono<Answer> ask(Query query, Consistency consistency);

    /**
     * The answer now, then at each change. A slow subscriber skips to the latest. The first answer reflects everything that was
     * acknowledged before, if the group can say so. Completes with {@link #ended}. Fails only if the query can never be answered.
     */
    Flux<Answer> follow(Query query);

    /**
     * The grants that a session has now, then its further grants, and its end. A grant that was the answer to a command may be left out.
     * Completes with {@link #ended}. Fails if the subscriber falls too far behind: subscribe again.
     */
    Flux<SessionNews> news(long session);

    /** The entries of the shared maps. */
    MapStore maps();
}
