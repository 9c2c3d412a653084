package io.reactorraft.rsocket;

import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records whether a peer is reachable, and the measurements of its connection and clock. Thread-safe. */
final class PeerHealth {

    private boolean reachable;
    private Instant since = Instant.now();
    private @Nullable String failure;
    private @Nullable Instant failedAt;
    private Measured measured = Measured.NOTHING;

    synchronized void connected() {
        reachable = true;
        since = Instant.now();
    }

    /** Records a lost connection or a failed attempt. {@code standing} is true if another connection is still open. */
    synchronized void failed(String reason, boolean standing) {
        Instant now = Instant.now();
        failure = reason;
        failedAt = now;
        if (reachable && !standing) {
            reachable = false;
            since = now;
            measured = Measured.NOTHING;
        }
    }

    /** Returns the version of the group statuses received on this connection, or 0. Versions are only valid within one peer process. */
    synchronized long knownVersion(Object connection) {
        return connection.equals(measured.connection()) ? measured.version() : 0;
    }

    /**
     * Records the response to a probe.
     *
     * @param askedMillis the local wall-clock time when the probe was sent
     * @return how far the peer's clock is ahead, after subtracting the uncertainty of the round trip
     */
    synchronized Duration answered(Object connection, ProbeReply reply, long askedMillis, long roundTripNanos) {
        long tripMillis = Duration.ofNanos(roundTripNanos).toMillis();
        long skew = reply.getTimeMillis() - (askedMillis + tripMillis / 2);
        if (!reply.getIsPartial() || connection.equals(measured.connection())) {
            Map<String, Standing> standings = reply.getIsPartial() ? measured.standings() : new HashMap<>();
            reply.getStandingsList().forEach(standing -> standings.put(standing.getGroupId(), standing));
            measured = new Measured(
                    Duration.ofNanos(roundTripNanos),
                    Duration.ofMillis(skew),
                    standings,
                    connection,
                    reply.getVersion());
        }
        long certain = Math.max(0, Math.abs(skew) - tripMillis / 2 - 1);
        return Duration.ofMillis(skew < 0 ? -certain : certain);
    }

    /** Returns the peer's status for one group. {@code objection} is set if that group is blocked although a connection is open. */
    synchronized PeerStatus status(
            String peerId, String groupId, @Nullable String address, @Nullable Objection objection) {
        return new PeerStatus(
                peerId,
                reachable && objection == null,
                objection == null ? since : objection.since(),
                address,
                objection == null ? failure : objection.refusal().reason(),
                objection == null ? failedAt : objection.since(),
                measured.roundTrip(),
                measured.clockSkew(),
                measured.standings().get(groupId));
    }

    private record Measured(
            @Nullable Duration roundTrip,
            @Nullable Duration clockSkew,
            Map<String, Standing> standings,
            @Nullable Object connection,
            long version) {

        static final Measured NOTHING = new Measured(null, null, Map.of(), null, 0);
    }
}
