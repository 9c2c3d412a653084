package io.reactorraft.internal.discovery;

import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.spi.Transport;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The way in which one membership learns which group exists: by a list of the instances ({@code ListSource}), or by a
 * record in a store ({@code RecordSource}). This interface lets {@code MembershipRun} run the same life cycle for both.
 *
 * <p>Each membership has its own source. It calls {@link #ownAddress}, {@link #search}, {@link #made} and
 * {@link #watch} in this order, and finally {@link #end} or {@link #leave}.
 *
 * <p><b>Threads.</b> The control queue. {@link #hasSettled} and {@link #awaitStored} may be called on any thread.
 */
public interface GroupSource {

    /** The time for which a member without the group's state waits for a leader before it searches again. */
    Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Emits the address at which other instances reach this instance, and retries until the address is known.
     *
     * @param waits runs after each try that found no address, so that the node's start can complete meanwhile
     */
    Mono<String> ownAddress(Runnable waits);

    /**
     * Gives the transport a certificate that the other instances trust, if the group lists certificates. Retries until it is listed.
     *
     * @param waits as in {@link #ownAddress}
     */
    default Mono<Void> secure(Transport transport, Runnable waits) {
        return Mono.empty();
    }

    /**
     * Called when the port cannot be bound. If the source is free to choose another port for the next membership, it
     * forgets this port and returns true.
     */
    default boolean givesPortUp() {
        return false;
    }

    /** Returns whether this instance has waited long enough to agree to a bootstrap. */
    boolean hasSettled();

    /** Searches in rounds until the instance may join or begin a group, and emits that decision. */
    Mono<Decision> search(DiscoveryRequests questions);

    /**
     * Returns whether the search has decided. This must become true in the same task that decides. Otherwise the
     * instance could still answer "I search", and another instance could bootstrap a second group because of that
     * answer.
     */
    boolean hasDecided();

    /** Called before another instance's question is answered. */
    default void asked(SearchNote own, SearchNote asker) {}

    /** Returns the lease without which the member may not serve as leader. Only a group in a store has such a lease. */
    default GroupLease lease() {
        return GroupLease.NONE;
    }

    /** Called when the member's node has been created, before that node starts. */
    default void made(LocalNode<?, ?> member) {}

    /** Watches the running member, and emits when the member must give its group up. */
    Mono<EndOfMembership> watch(LocalNode<?, ?> member, DiscoveryRequests questions);

    /** Implements {@code SelfManagedGroup.awaitStored} for the command at this index of the member's log. */
    default Mono<Void> awaitStored(long index) {
        return Mono.empty();
    }

    /**
     * Does the last work when the process stops, such as saving the state in the store. The member, if there is one,
     * has stopped already. Never fails.
     */
    default Mono<Void> leave(@Nullable LocalNode<?, ?> member) {
        return Mono.empty();
    }

    /** Called when the member gives its group up and the process goes on. */
    default void end() {}

    /** Called on any thread before the transport closes, however the membership has ended. */
    default void close() {}
}
