package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import java.time.Duration;

/** A coordination that gives a dead process up sooner than {@link Coordination#of} does, so that tests need not wait as long. */
public final class ShortSessions {
    private ShortSessions() {}

    /** Gives up a process that has sent no heartbeat for this time. */
    public static Coordination of(RaftNode<?, ?> node, Duration time) {
        return new LocalCoordination(new PartGroup(node), Workers.start(node.id()), time).start();
    }
}
