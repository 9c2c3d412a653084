package io.reactorraft.internal.node;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.request.PendingRead;
import java.util.concurrent.TimeUnit;

/**
 * The read that every node begins with, and that is never given up. Once it is answered, this node has applied everything that its
 * leader had committed, and is ready.
 */
final class FirstCatchUp implements PendingRead {
    private final NodeContext node;
    private final LeadershipBroadcaster broadcaster;
    private final long deadlineNanos;

    FirstCatchUp(NodeContext node, LeadershipBroadcaster broadcaster) {
        this.node = node;
        this.broadcaster = broadcaster;
        this.deadlineNanos = node.nanoTime() + TimeUnit.DAYS.toNanos(10_000);
    }

    /** The status of a node that is ready names its leader: the loop has shown one, and has ended that turn. */
    @Override
    public void answer(long index) {
        broadcaster
                .flux()
                .filter(shown -> shown.leaderId() != null)
                .next()
                .subscribe(shown -> node.loop().post(core -> node.lifecycle().becameReady()), never -> {});
    }

    @Override
    public void fail(RaftException failure) {
        // the life cycle itself tells those who wait for ready() that the node ended
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public boolean left() {
        return false;
    }

    @Override
    public boolean isPatient() {
        return true;
    }
}
