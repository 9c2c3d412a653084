package io.reactorraft.internal.node;

import io.reactorraft.RaftNode;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The nodes that a host shows: those that have not ended, and those that have failed. A failure must stay visible until somebody has dealt
 * with it, by building another node or by deleting the group.
 *
 * <p><b>Threads.</b> Any.
 */
public final class ListedNodes {
    /** A failed node keeps its state machine in memory. Beyond this number, the node that failed first is forgotten. */
    static final int MAX_FAILED_NODES = 1_000;

    private final SortedMap<String, RaftNode<?, ?>> nodes = new TreeMap<>();
    private final Set<String> failed = new LinkedHashSet<>();

    /** Lists a new node in place of its group's last one, and returns it. */
    public synchronized <C, R> RaftNode<C, R> add(RaftNode<C, R> node) {
        failed.remove(node.groupId());
        nodes.put(node.groupId(), node);
        node.closed().subscribe(ending -> ended(node), failure -> failed(node));
        return node;
    }

    private synchronized void ended(RaftNode<?, ?> node) {
        nodes.remove(node.groupId(), node);
    }

    /** A node tells of its end a moment after it has ended, so its group may have another node by now. */
    private synchronized void failed(RaftNode<?, ?> node) {
        if (node.equals(nodes.get(node.groupId())) && failed.add(node.groupId()) && failed.size() > MAX_FAILED_NODES) {
            forget(failed.iterator().next());
        }
    }

    public synchronized void forget(String groupId) {
        failed.remove(groupId);
        nodes.remove(groupId);
    }

    public synchronized SortedMap<String, RaftNode<?, ?>> byGroup() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    }
}
