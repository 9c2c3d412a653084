package io.reactorraft.spi;

import io.reactorraft.proto.Standing;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The transport's current view of a peer. Times come from this node's wall clock and are only for display.
 *
 * @param reachable whether the peer is connected
 * @param since when the peer became reachable or unreachable
 * @param address the address that the transport is connected to or is trying, or null if none is known
 * @param lastFailure a one-line description of the latest connection failure, or null if there was none
 * @param lastFailureAt the time of that failure
 * @param roundTrip the round-trip time of the latest probe, or null before the first response
 * @param clockSkew how far the peer's wall clock is ahead (negative if behind), or null before the first response
 * @param standing the role, term, leader and log position that the peer last reported, or null before the first response
 */
public record PeerStatus(
        String peerId,
        boolean reachable,
        Instant since,
        @Nullable String address,
        @Nullable String lastFailure,
        @Nullable Instant lastFailureAt,
        @Nullable Duration roundTrip,
        @Nullable Duration clockSkew,
        @Nullable Standing standing) {}
