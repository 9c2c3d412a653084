package io.reactorraft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The group of a node that uses a {@link Discovery} or is {@linkplain RaftNode#standalone() standalone}.
 *
 * <p>Such a node can join a group several times, and each period as a member is called a <em>membership</em>. A
 * membership ends if the member is removed, its group permanently loses its majority, or it finds a newer group. The
 * node then searches for a group again under a new {@link RaftNode#id}, with these effects:
 *
 * <ul>
 *   <li>The streams of the node and its {@link RaftPart}s continue. Terms keep increasing.
 *   <li>Log indices restart in each new group, so do not use them as fencing tokens.
 *   <li>{@link Session}s expire. Proposals in flight fail with {@link RaftException.OutcomeUnknown}.
 *   <li>Proposals and reads fail with {@link RaftException.NotLeader} until the node has the state of its next group.
 * </ul>
 *
 * <p>Publishers behave as described in {@link RaftNode}.
 */
public interface SelfManagedGroup {

    /** Returns the instance's progress in finding its group. Never blocks. */
    DiscoveryStatus status();

    /**
     * Returns whether the {@linkplain RaftNodeBuilder#settle initial search time} has passed and an unresponsive listed address prevents
     * this instance from forming or joining a group. In the rollout that first adds Raft to an application, the old instances have this
     * effect. Never blocks.
     */
    default boolean waitsForSilentAddress() {
        return false;
    }

    /**
     * Reports a change of readiness. Call this when the node starts and whenever the application's readiness probe starts to pass, as the
     * Spring Boot starter does. If the discovered list of instances includes this instance only after {@link DiscoveryStatus#readyToServe}
     * became true, the list may be hiding unready instances. The instance then does not bootstrap a group, unless both that moment and the
     * latest call were more than twice the {@linkplain RaftNodeBuilder#settle settle time} (40 s by default) ago. Never blocks.
     */
    default void readinessChanged() {}

    /**
     * Returns for how long the current Raft group has been the application's only one, including the time that all discovered instances
     * spent waiting for its bootstrap. Empty if this instance was not among those waiting. Never blocks.
     */
    default Optional<Duration> onlyGroupFor() {
        return Optional.empty();
    }

    /**
     * Emits an event for each Raft group that this instance bootstraps or joins, once this instance has caught up with it. The stream is
     * hot and starts with the latest group. A slow subscriber receives only the latest value. Completes when the node terminates.
     */
    Flux<GroupBegan> groups();

    /**
     * Emits this instance's member id each time it has joined a group, possibly the same group, and caught up. The
     * stream is hot and starts with the current id if the instance has caught up. Completes when the node terminates.
     */
    Flux<String> memberships();

    /**
     * Registers a hook that cancels dependent work whenever the node leaves a group but keeps running. Requests already
     * fail at that point. The instance waits for the hook, without a timeout, before it agrees to a bootstrap or joins
     * a group, because the next group does not know the previous group's locks.
     *
     * @param cancelWork the hook, which is called on the thread that signals the node's subscribers
     * @return a handle that removes the hook
     */
    Disposable onMembershipEnd(Supplier<? extends Mono<?>> cancelWork);

    /**
     * Declares that no group member runs at a listed address, so that the instances stop waiting for it. One call on any waiting instance
     * is enough. The declaration lasts until there is a leader, and at most for the {@linkplain RaftNodeBuilder#settle settle time} (40 s
     * by default) plus five minutes.
     *
     * <p><b>If an unreachable member does run there, two groups may run until they find each other.</b>
     *
     * <p>Fails with {@link RaftException.Rejected} if the address is not listed or belongs to this instance, or if the
     * group has a leader.
     *
     * @param address the {@code host:port} as listed, or only the host
     */
    Mono<Void> bootstrapWithout(String address);

    /** Returns the status of the {@linkplain Discovery#inStore discovery database}, or empty without one. Never blocks. */
    default Optional<StoreStatus> store() {
        return Optional.empty();
    }

    /**
     * Returns whether this group started with all {@linkplain Claimant claims} of earlier groups. Claims are the values that must survive a
     * crash of all instances, such as which firings of a job have started. Never blocks.
     */
    default boolean hasAllClaims() {
        return false;
    }

    /**
     * Completes once the discovery database contains the {@linkplain Claimant values that must survive a crash of all instances}, as of the
     * given command or a later one. Completes immediately if the group uses no such database.
     *
     * <p>Fails with {@link RaftException.OutcomeUnknown} after {@link RaftConfig#requestTimeout}, or if the group that
     * applied the command no longer exists.
     */
    default Mono<Void> awaitStored(Applied<?> command) {
        return Mono.empty();
    }
}
