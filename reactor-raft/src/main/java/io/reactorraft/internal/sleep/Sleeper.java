package io.reactorraft.internal.sleep;

import io.reactorraft.proto.Message;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One node in one sleep of its group, from the leader's offer until the node wakes. Not a record: two of them are never equal. */
final class Sleeper {
    /** Names this sleep. All members have the same token, and the next sleep has another one. */
    final long token;

    /** The members whose hosts have to list the token: the followers of a leader, or the leader of a follower. */
    final List<String> partners;

    final Owner owner;

    /** The node has stopped its ticks, and relies on the host to wake it. */
    volatile boolean isAsleep;

    /**
     * What the host needs of the node. Any thread may call these.
     *
     * @param send sends a message in the name of the node's group
     * @param needsTick whether the node has work that has not woken its loop
     * @param alert has the node's loop take a turn
     */
    record Owner(Pace pace, Consumer<Message.Builder> send, BooleanSupplier needsTick, Runnable alert) {}

    Sleeper(long token, List<String> partners, Owner owner) {
        this.token = token;
        this.partners = partners;
        this.owner = owner;
    }
}
