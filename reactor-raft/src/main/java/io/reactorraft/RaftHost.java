package io.reactorraft;

import io.reactorraft.spi.RaftMetrics;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import reactor.core.publisher.Mono;

/**
 * Runs members of many Raft groups in one process. The members share a port, a log, a snapshot store, threads, timers
 * and a memory budget.
 *
 * <pre>{@code
 * RaftHost host = RaftHost.builder("n1").dataDir(dir).members("n1=a:7001", "n2=b:7001", "n3=c:7001").build();
 * RaftNode<Order, Receipt> orders = host.group("orders", new Orders()).build();
 * orders.start().subscribe();
 * }</pre>
 *
 * <p>A state machine that {@linkplain StateMachine#needsOneThread needs one thread}, which is the default, gets a
 * dedicated thread. A state machine or subscriber that blocks delays only its own group, because the host starts
 * another thread for the other groups.
 *
 * <p>A host is thread-safe. Its publishers do nothing until subscribed to, and signal on threads that may block.
 *
 * <p>All subscribers, and all other state machines, share a pool of two threads. The host checks every 20 ms whether
 * that pool is blocked or overloaded, and then adds threads.
 *
 * <p>Several groups can also share a process without a host. Build their nodes with different group ids, but with the
 * same transport, log, node id, cluster id, address, tags and data directory, and close the transport and the log
 * yourself. Such nodes use the same directory layout as a host. To migrate, give the host their node id, cluster id and
 * data directory, and restart the processes one at a time.
 *
 * <p><b>As a Spring bean,</b> a host is managed by the starter, unless {@code reactor-raft.enabled} is false:
 *
 * <ul>
 *   <li>The application fails to start if none of its groups can start, or if any group takes longer than
 *       {@code start-timeout} to start. To delay readiness until the groups have leaders, wait for
 *       {@link RaftNode#ready} in an application runner.
 *   <li>During a shutdown, the groups hand over their leaderships before the web server stops, and the host stops last.
 *       A bean that injects the host is destroyed before the host stops, but that bean's other dependencies are
 *       destroyed afterwards.
 *   <li>The starter creates a main node only if there is no {@code RaftNode} bean, and {@code members}, {@code join},
 *       {@code dns.service}, {@code standalone} or discovery is configured. A {@code StateMachine} bean is not enough.
 *       A test gets a single-member group as its main node, unless it sets {@code standalone=false}. An application
 *       that uses {@code LeaderOnly} fails to start without a main node.
 *   <li>The application can also be a client of separate servers, by setting the {@code servers} property.
 * </ul>
 */
public interface RaftHost {

    /**
     * Returns a builder for a host, which runs members of many groups in one process. The id is this process's member id in all of its
     * groups.
     */
    static RaftHostBuilder builder(String id) {
        return new RaftHostBuilder(id);
    }

    /**
     * Returns a builder for the node that this {@code RaftHost} runs in a Raft group. The builder starts with the host's settings. Each
     * group may have its own members, configuration, parts and {@linkplain RaftNodeBuilder#leaderPriority priority}.
     *
     * <p>If the host has an {@linkplain RaftHostBuilder#address address}, a group that already has data on this host
     * needs neither members nor {@link RaftNodeBuilder#join}.
     *
     * <p>{@link RaftNodeBuilder#build} throws an {@link IllegalStateException} if the group already has a node on this
     * host that has not stopped.
     */
    <C, R> RaftNodeBuilder<C, R> group(String groupId, StateMachine<C, R> stateMachine);

    /** Like {@link #group(String, StateMachine)}, but for a group that only elects a leader. */
    RaftNodeBuilder<Void, Void> group(String groupId);

    /**
     * Emits the ids of the groups that have data in this {@code RaftHost} or have {@linkplain #rejoin rejoined}, with or without a node.
     * After a restart, build or delete each of these groups.
     */
    Mono<SortedSet<String>> groups();

    /**
     * Returns the current nodes of this {@code RaftHost} by group id, without blocking. Includes nodes that have not started, but not nodes
     * that were stopped or removed. A failed node is included until its group gets another node or is deleted, and {@link RaftNode#closed}
     * reports why it failed.
     */
    default SortedMap<String, RaftNode<?, ?>> nodes() {
        return Collections.emptySortedMap();
    }

    /**
     * Sends the measurements of this {@code RaftHost} to the given metrics from now on, including those of existing nodes. Does nothing if
     * the host already has metrics from {@link RaftHostBuilder#metrics} or from an earlier call.
     */
    default void useDefaultMetrics(RaftMetrics metrics) {}

    /**
     * Permanently deletes a group's log, snapshots and on-disk state from this {@code RaftHost} only. Succeeds even if the group has no
     * data. Because its record of past votes is deleted too, the host refuses to start a node for the group until you call {@link #rejoin}
     * or {@link #reuse}.
     *
     * <p>Fails with an {@link IllegalStateException} if the group has a node on this host that has not stopped.
     */
    Mono<Void> delete(String groupId);

    /**
     * Lets this {@code RaftHost} rejoin a group that still runs on other hosts, like a member with a new, empty data directory. The host's
     * other groups keep their data.
     *
     * <ol>
     *   <li>On another member, call {@link Membership#replace}, or {@link Membership#remove} and later
     *       {@link Membership#add}.
     *   <li>Once the group has committed that change, stop the node on this host and {@link #delete} the group.
     *   <li>Call this method, then build and start the node. The node joins through its initial members or the
     *       addresses in {@link RaftNodeBuilder#join}. It never bootstraps a group, and becomes a voter once it has
     *       caught up.
     * </ol>
     *
     * <p>The group gets a new random id for its data on this host, so no member mistakes the new node for the earlier voter.
     *
     * <p>The group need not have existed on this host before. A second call has no effect. Fails with an
     * {@link IllegalStateException} if the group has data on this host or a node that has not stopped, and with an
     * {@link UnsupportedOperationException} if the log or the transport does not support rejoining.
     *
     * <p>Until the first step has completed, the group may need this host for a majority. If you skipped that step, the
     * node terminates with a message that explains this. Call {@code replace}, and then build and start the node again.
     * If the host has no configured members, build the node with {@code join}, and do so at every restart until the
     * node has received its first log entry.
     */
    Mono<Void> rejoin(String groupId);

    /**
     * Allows a new group to use the id of a deleted group. Call it only after every member has deleted the old group.
     * Otherwise, a member that has lost its record of votes could vote twice and elect two leaders. Does nothing if the
     * id was not deleted.
     */
    Mono<Void> reuse(String groupId);

    /**
     * Stops all nodes, each of which hands over its leadership, and then releases the port, files and threads. May be
     * called repeatedly.
     *
     * <p>Fails with an {@link IllegalStateException} if the port, the log or the snapshot store has not closed after 8 s, for example
     * because the disk hangs.
     */
    Mono<Void> stop();
}
