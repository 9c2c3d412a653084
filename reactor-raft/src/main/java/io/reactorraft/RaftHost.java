package io.reactorraft;

import io.reactorraft.spi.RaftMetrics;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import reactor.core.publisher.Mono;

/**
 * One process's members of many groups. They share a port, a log, a snapshot store, their threads, their timers and a budget of memory.
 *
 * <pre>{@code
 * RaftHost host = RaftHost.builder("n1").dataDir(dir).members("n1=a:7001", "n2=b:7001", "n3=c:7001").build();
 * RaftNode<Order, Receipt> orders = host.group("orders", new Orders()).build();
 * orders.start().subscribe();
 * }</pre>
 *
 * <p>A state machine that {@linkplain StateMachine#needsOneThread needs one thread}, which is the default, keeps a thread of its own. A
 * state machine or a subscriber that blocks holds up its own group alone: the host starts another thread for the other groups.
 *
 * <p>Any thread may call a host. Its publishers do nothing before they are subscribed to, and signal on threads that may block.
 */
public interface RaftHost {

    /** Begins a host. The id names this process in all of its groups. */
    static RaftHostBuilder builder(String id) {
        return new RaftHostBuilder(id);
    }

    /**
     * Begins this host's node of a group. The builder has the host's settings. A group may have members, a config, parts and a {@linkplain
     * RaftNodeBuilder#leaderPriority priority} of its own.
     *
     * <p>{@link RaftNodeBuilder#build} throws an {@link IllegalStateException} while the group has a node here that has not stopped.
     */
    <C, R> RaftNodeBuilder<C, R> group(String groupId, StateMachine<C, R> stateMachine);

    /** The same for a group without a state machine, which only elects a leader. */
    RaftNodeBuilder<Void, Void> group(String groupId);

    /**
     * The groups that have data in this host's directory, whether they have a node or not. After a restart, these are the groups to build
     * again, or to delete.
     */
    Mono<SortedSet<String>> groups();

    /**
     * This host's nodes at this moment, by the ids of their groups, whether they were started or not. A node that was stopped or removed is
     * left out. A node that has failed stays until its group gets another node or is deleted, and {@link RaftNode#closed} tells why it
     * failed. Never blocks.
     */
    default SortedMap<String, RaftNode<?, ?>> nodes() {
        return Collections.emptySortedMap();
    }

    /**
     * Sends the measurements of this host to these metrics from now on, also those of nodes that are built already. Does nothing if the host
     * has metrics, from {@link RaftHostBuilder#metrics} or from an earlier call.
     */
    default void useDefaultMetrics(RaftMetrics metrics) {}

    /**
     * Deletes this host's log, snapshots and store of a group for good. Other hosts keep theirs. A group without data is no error. The host has
     * then forgotten its votes in that group, so it refuses to start a node of the group until {@link #reuse}.
     *
     * <p>Signals an {@link IllegalStateException} while the group has a node here that has not stopped.
     */
    Mono<Void> delete(String groupId);

    /**
     * Allows a new group with the id of a deleted group. Call it only once every member has deleted the old group: a member that had
     * forgotten its votes could otherwise help two leaders into office. An id that was not deleted is no error.
     */
    Mono<Void> reuse(String groupId);

    /**
     * Stops all nodes, each of which hands its leadership over. Then closes the port and the files, and ends the threads. Idempotent.
     *
     * <p>Signals an {@link IllegalStateException} if the port or a store has not closed after 8 s, as with a disk that hangs.
     */
    Mono<Void> stop();
}
