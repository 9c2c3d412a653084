package io.reactorraft.rsocket.internal.frames;

import io.reactorraft.proto.Message;
import io.reactorraft.spi.Metric;

/**
 * The classes of messages. Each class has its own channel and bounded queue on the connection to a peer, so that bulk
 * data neither displaces nor takes priority over the messages that sustain a leadership.
 *
 * <p>Order is kept within a lane. Across them it need not be: a heartbeat that overtakes appends tells of a commit no
 * higher than what the follower has acknowledged already, and MSG_TIMEOUT_NOW is sent to nobody whose log is behind.
 */
public enum Lane {
    /** Heartbeats, votes, answers, reads and probes: small, and written first. */
    CONTROL(Metric.PEER_DROPPED_CONTROL),
    /** What replicates entries. */
    APPENDS(Metric.PEER_DROPPED_APPENDS);

    private final Metric dropped;

    Lane(Metric dropped) {
        this.dropped = dropped;
    }

    /** What counts the messages that this lane drops. */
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
