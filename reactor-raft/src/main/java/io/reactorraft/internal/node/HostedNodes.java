package io.reactorraft.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.Searches;
import io.reactorraft.internal.context.SharedBudget;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.sleep.HostHeartbeat;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SharedThreads;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The nodes of a host, one for each group, with the threads and the memory that they share. A group has either a node or a deletion under
 * way, and never both. Any thread.
 */
public final class HostedNodes implements NodeFactory.Maker {
    private final String id;
    private final SharedThreads threads;
    private final SharedBudget proposals;
    private final SharedBudget appends;
    private final Map<String, LocalNode<?, ?>> nodes = new ConcurrentHashMap<>();
    private final Searches searches = new Searches();
    private final FreeSpaceLimits room = new FreeSpaceLimits();
    private final HostHeartbeat heartbeat;
    private final Set<String> deleting = new HashSet<>();
    private boolean isStopped;

    public HostedNodes(String id, Transport transport, long maxPendingBytes) {
        this.id = id;
        this.threads = new SharedThreads(id, transport, Runtime.getRuntime().availableProcessors());
        this.heartbeat = new HostHeartbeat(
                threads.loops(), RaftSchedulers.timers(), System::nanoTime, new SecureRandom().nextLong());
        this.proposals = new SharedBudget(maxPendingBytes);
        this.appends = new SharedBudget(maxPendingBytes);
    }

    @Override
    public <C, R> RaftNode<C, R> create(
            NodeSettings settings,
            NodeServices services,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            @Nullable Scheduler signals) {
        Advice.load();
        return add(settings, services, new Machines<>(stateMachine, parts), signals);
    }

    private synchronized <C, R> LocalNode<C, R> add(
            NodeSettings settings, NodeServices services, Machines<C, R> machines, @Nullable Scheduler signals) {
        String groupId = settings.groupId();
        requireFree(groupId, "build another node");
        NodeThreads own = threads.ofNode(id + "-" + groupId, signals, machines.needOneThread());
        HostShare share = new HostShare(
                proposals.account(),
                proposals.account(),
                proposals.account(),
                appends.account(),
                this::applyingBytes,
                searches,
                room,
                heartbeat);
        LocalNode<C, R> node = new LocalNode<>(settings, services, machines, own, GroupLease.NONE, share);
        nodes.put(groupId, node);
        node.closed().onErrorComplete().subscribe(ending -> {}, impossible -> {}, () -> {
            nodes.remove(groupId, node);
            share.close();
        });
        return node;
    }

    /** See {@code LogStore.leaveFree}. */
    public long keptFromLog() {
        return room.keptFromLog(System.nanoTime());
    }

    /** Committed entries can be read again from the log, so each group gets an equal part, and no group is refused. */
    private long applyingBytes() {
        return appends.limit() / Math.max(1, nodes.size());
    }

    /** Runs a step of a deletion to its end, and lets no node of the group be built meanwhile. {@code toDo} names it in a refusal. */
    public Mono<Void> withoutNode(String groupId, String toDo, Mono<Void> deletion) {
        return Mono.defer(() -> {
            beginDeleting(groupId, toDo);
            return deletion.doOnTerminate(() -> endDeleting(groupId)).cache();
        });
    }

    private synchronized void beginDeleting(String groupId, String toDo) {
        requireFree(groupId, toDo);
        deleting.add(groupId);
    }

    private synchronized void endDeleting(String groupId) {
        deleting.remove(groupId);
    }

    private void requireFree(String groupId, String toDo) {
        requireNotStopped();
        LocalNode<?, ?> node = nodes.get(groupId);
        if (node != null && !node.isClosed()) {
            throw new IllegalStateException("group '" + groupId + "' has a node on host '" + id
                    + "': wait until its stop() has completed before you " + toDo);
        }
        if (deleting.contains(groupId)) {
            throw new IllegalStateException("group '" + groupId + "' is being deleted or allowed again on host '" + id
                    + "': wait until that has completed before you " + toDo);
        }
    }

    /** Throws an {@link IllegalStateException} once the host stops. */
    public synchronized void requireNotStopped() {
        if (isStopped) {
            throw new IllegalStateException("host '" + id + "' was stopped: build another host");
        }
    }

    /** Stops all nodes at once, and then the threads. A node whose stop fails keeps no other node from stopping. */
    public Mono<Void> stop() {
        return Flux.defer(() -> Flux.fromIterable(refuseNewNodes()))
                .flatMapDelayError(LocalNode::stop, Integer.MAX_VALUE, 1)
                .then()
                .doOnTerminate(heartbeat::close)
                .doOnTerminate(threads::dispose);
    }

    private synchronized List<LocalNode<?, ?>> refuseNewNodes() {
        isStopped = true;
        return List.copyOf(nodes.values());
    }
}
