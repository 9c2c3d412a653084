package io.reactorraft.rsocket.internal.frames;

import io.reactorraft.proto.Message;
import io.reactorraft.spi.Metric;

/**
 * The priority classes of messages. Each lane has its own channel and bounded queue on the connection to a peer, so that bulk data cannot
 * displace or take priority over the heartbeats and votes.
 *
 * <p>Messages are ordered within a lane. Reordering between lanes is safe: the commit index in a heartbeat never exceeds what the follower
 * has acknowledged, and MSG_TIMEOUT_NOW is sent only to a member whose log is up to date.
 */
public enum Lane {
    /** Heartbeats, votes, responses, reads and probes. They are small, and are written first. */
    CONTROL(Metric.PEER_DROPPED_CONTROL),
    /** Appends, proposals and snapshot messages. */
    APPENDS(Metric.PEER_DROPPED_APPENDS);

    private final Metric dropped;

    Lane(Metric dropped) {
        this.dropped = dropped;
    }

    public Metric dropped() {
        return dropped;
    }

    public static Lane of(Message message) {
        return switch (message.getType()) {
            case MSG_APPEND, MSG_PROPOSE, MSG_SNAPSHOT -> APPENDS;
            default -> CONTROL;
        };
    }
}
