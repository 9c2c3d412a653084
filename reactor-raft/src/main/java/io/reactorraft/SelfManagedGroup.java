package io.reactorraft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The group of a node that was built with a {@link Discovery}, or {@linkplain RaftNode#standalone() standalone}.
 *
 * <p>Such a node outlives its memberships. A membership ends if the member is removed, if its group has lost the majority for good, or if
 * it meets a younger group. The node then searches again, with a new {@link RaftNode#id}.
 *
 * <ul>
 *   <li>The streams of the node and its {@link RaftPart}s go on. Terms only rise.
 *   <li>Log indexes begin again in each group, so they are no fencing tokens.
 *   <li>{@link Session}s expire. Proposals that are under way end with {@link RaftException.OutcomeUnknown}.
 *   <li>Proposals and reads fail with {@link RaftException.NotLeader} until the node has the state of its next group.
 * </ul>
 *
 * <p>What {@link RaftNode} says of publishers holds here, too.
 */
public interface SelfManagedGroup {

    /** Where the instance stands. Never blocks. */
    DiscoveryStatus status();

    /**
     * Whether the settle time is over, and a listed address that does not answer keeps this instance from a group. In the first rollout of an
     * application, its old instances are such addresses. Never blocks.
     */
    default boolean waitsForSilentAddress() {
        return false;
    }

    /**
     * Call this when the node starts, and whenever the application's readiness probe begins to pass, as the Spring Boot starter does.
     * A list that names an instance only after {@link DiscoveryStatus#readyToServe} may hide instances that are not ready. So that instance
     * bootstraps no group, unless that moment and the latest call were both more than twice the settle time ago. Never blocks.
     */
    default void readinessChanged() {}

    /**
     * For how long no other group than the present one has run, including the time in which all listed instances waited for the
     * bootstrap. Empty if this instance did not wait with them. Never blocks.
     */
    default Optional<Duration> onlyGroupFor() {
        return Optional.empty();
    }

    /**
     * Emits each group once, when this instance has caught up with it. The stream is hot and begins with the latest group. A slow
     * subscriber gets only the latest value. Completes when the node ends.
     */
    Flux<GroupBegan> groups();

    /**
     * Emits the id of each membership, when this instance has caught up. The group may be the same as before. The stream is hot and begins
     * with the present membership, if that has caught up. Completes when the node ends.
     */
    Flux<String> memberships();

    /**
     * Has the node cancel work that relies on a membership, each time a membership ends and the node goes on. Requests fail already. The
     * instance neither agrees to a bootstrap nor joins a group until the Mono has ended, however long that takes: the next group knows
     * nothing of the locks of this one.
     *
     * @param cancelWork called on the signal thread
     * @return removes the hook
     */
    Disposable onMembershipEnd(Supplier<? extends Mono<?>> cancelWork);

    /**
     * Says that no member of a group runs at this listed address, so that the instances stop waiting for it. One call on any waiting
     * instance is enough. It holds until there is a leader again, and for five minutes beyond the settle time at most.
     *
     * <p><b>If a member does run there, cut off from the others, two groups may run until they meet.</b>
     *
     * <p>Errors: {@link RaftException.Rejected} if the address is not listed, is this instance's own, or the group has a leader.
     *
     * @param address {@code host:port} as it is listed, or the host alone
     */
    Mono<Void> bootstrapWithout(String address);

    /** How the group stands with its {@linkplain Discovery#inStore store}; empty if it has none. Never blocks. */
    default Optional<StoreStatus> store() {
        return Optional.empty();
    }

    /** Whether the present group began with all that earlier groups have {@linkplain Claimant claimed}. Never blocks. */
    default boolean hasAllClaims() {
        return false;
    }

    /**
     * Completes once the store has the {@linkplain Claimant claims} as of this command or a later one; at once if there is no store.
     *
     * <p>Errors: {@link RaftException.OutcomeUnknown} after {@link RaftConfig#requestTimeout}, or if the command's group has ended.
     */
    default Mono<Void> awaitStored(Applied<?> command) {
        return Mono.empty();
    }
}
