package io.reactorraft.internal.context;

import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.sleep.HostHeartbeat;
import java.util.function.LongSupplier;

/**
 * One node's share of its host's memory budgets, and the host's count of nodes that search for their groups.
 *
 * @param proposals for proposals of this node that wait for their result
 * @param forwarded for proposals of other members that wait for their result
 * @param reads for reads that wait for their answer
 * @param appends for entries that a leader has sent, and that are not durable yet
 * @param applyingBytes how many bytes of entries may wait for the state machine; it changes with the number of groups
 * @param searches of all nodes of the host
 * @param room the host's disk, and its places for snapshots on their way
 * @param heartbeat stands in for the nodes that sleep
 */
public record HostShare(
        SharedBudget.Account proposals,
        SharedBudget.Account forwarded,
        SharedBudget.Account reads,
        SharedBudget.Account appends,
        LongSupplier applyingBytes,
        Searches searches,
        FreeSpaceLimits room,
        HostHeartbeat heartbeat) {

    /** The node has ended, and gives back whatever it still holds. */
    public void close() {
        proposals.close();
        forwarded.close();
        reads.close();
        appends.close();
    }
}
