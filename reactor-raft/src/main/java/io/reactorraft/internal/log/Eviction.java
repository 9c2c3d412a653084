package io.reactorraft.internal.log;

import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.loop.RunLoop;

/** Tells the log that it need not keep applied entries in memory. A leader excepts those that a follower lacks. Loop only. */
public final class Eviction implements RunLoop.Turn {

    /** The log is told once so many more entries are applied. */
    static final int ENTRIES = 128;

    private final NodeContext node;
    private long toldAt;

    public Eviction(NodeContext node) {
        this.node = node;
    }

    @Override
    public boolean take(RawNode core) {
        long upTo = core.appliedIndex();
        if (upTo - toldAt >= ENTRIES) {
            toldAt = upTo;
            for (Status.PeerProgress member : core.progress().values()) {
                upTo = Math.min(upTo, member.match());
            }
            node.services().log().evict(node.groupId(), upTo);
        }
        return false;
    }
}
