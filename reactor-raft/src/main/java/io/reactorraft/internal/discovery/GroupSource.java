package io.reactorraft.internal.discovery;

import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.SearchNote;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What tells one membership which group exists: a list of the instances ({@code ListSource}), or a record in a store ({@code RecordSource}).
 *
 * <p><b>Threads.</b> The control queue; {@link #hasSettled} and {@link #awaitStored} on any thread.
 */
public interface GroupSource {

    /** How long an instance without the group's state waits for a leader. */
    Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    /** Emits where this instance is reached. {@code waits} runs whenever a try has not shown that. */
    Mono<String> ownAddress(Runnable waits);

    /** The port is taken. Returns whether the next membership gets another one. */
    default boolean givesPortUp() {
        return false;
    }

    /** Whether this instance agrees to a bootstrap. */
    boolean hasSettled();

    Mono<Decision> search(Questions questions);

    /** True from the very task that decides, so that no later answer says "I search". */
    boolean hasDecided();

    /** Called before another instance's question is answered. */
    default void asked(SearchNote own, SearchNote asker) {}

    default GroupLease lease() {
        return GroupLease.NONE;
    }

    /** The member is about to start. */
    default void made(LocalNode<?, ?> member) {}

    /** Emits once the group is to be given up. */
    Mono<Departure> watch(LocalNode<?, ?> member, Questions questions);

    /** As {@code SelfManagedGroup.awaitStored}, for a command of the member's group. */
    default Mono<Void> awaitStored(long index) {
        return Mono.empty();
    }

    /** The process stops, and the member, if there is one, has stopped. Never fails. */
    default Mono<Void> leave(@Nullable LocalNode<?, ?> member) {
        return Mono.empty();
    }

    /** The membership is over, and the process goes on. */
    default void end() {}
}
