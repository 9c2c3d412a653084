package io.reactorraft.rsocket;

import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the connections and failures of a {@link PeerLink}, at a limited rate if the link is flapping. Runs on the transport's control loop
 * (a single thread).
 */
final class PeerLinkLog {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** After this many short-lived connections in a row, further ones are logged at a limited rate. */
    private static final int FLAPPING = 3;

    static final String CLOSED = "connection closed";

    private final String peerId;
    private final Wiring wiring;
    private final PeerGroups groups;
    private int briefConnections;

    PeerLinkLog(String peerId, Wiring wiring, PeerGroups groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.groups = groups;
    }

    void connected(String address) {
        if (briefConnections < FLAPPING && !groups.named().isEmpty()) {
            wiring.log().forget("unreachable " + peerId);
            LOG.info("'{}' is connected to '{}' at {}", wiring.selfId(), peerId, address);
        }
    }

    void unreachable(Throwable error) {
        wiring.warn(kind("unreachable"), "'" + peerId + "' is not connected: " + error.getMessage());
    }

    void moved(PeerConnection gone, @Nullable String address) {
        LOG.info("'{}' moves from {} to {}", peerId, gone.session().address(), address);
    }

    void lost(PeerConnection gone, String reason) {
        boolean brief = gone.age().compareTo(wiring.config().keepAliveTimeout()) < 0;
        briefConnections = brief ? briefConnections + 1 : 0;
        String line = "'" + wiring.selfId() + "' lost '" + peerId + "' at "
                + gone.session().address() + ": " + reason;
        // A peer that stops or is removed closes gracefully. If it is still needed, the next failed dial warns.
        boolean isOrderly = reason.equals(CLOSED);
        if (isOrderly && groups.named().isEmpty()) {
            wiring.log().info(kind("lost"), line);
        } else if (briefConnections >= FLAPPING || groups.named().isEmpty()) {
            wiring.warn(kind("flapping"), line);
        } else if (isOrderly) {
            LOG.info(line);
        } else {
            LOG.warn(line);
        }
    }

    boolean wasLastConnectionBrief() {
        return briefConnections != 0;
    }

    /** Returns the key for the log's rate limit. Peers that no group lists share one key, because a caller can claim any id. */
    private String kind(String what) {
        return groups.named().isEmpty() ? what + " stranger" : what + " " + peerId;
    }

    static String reason(Throwable error) {
        if (error instanceof ClosedChannelException) {
            return CLOSED;
        }
        return error.getMessage() == null ? error.toString() : error.getMessage();
    }
}
