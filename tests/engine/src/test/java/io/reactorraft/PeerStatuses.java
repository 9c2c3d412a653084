package io.reactorraft;

import io.reactorraft.spi.PeerStatus;
import java.time.Duration;

/** What the faults of a {@link MemoryNetwork} make of the status of a peer. */
final class PeerStatuses {
    private PeerStatuses() {}

    /** Nobody knows where a peer stands that cannot be reached. */
    static PeerStatus unreachable(PeerStatus status) {
        return new PeerStatus(
                status.peerId(),
                false,
                status.since(),
                status.address(),
                status.lastFailure(),
                status.lastFailureAt(),
                null,
                null,
                null);
    }

    static PeerStatus withSkew(PeerStatus status, Duration skew) {
        return new PeerStatus(
                status.peerId(),
                status.reachable(),
                status.since(),
                status.address(),
                status.lastFailure(),
                status.lastFailureAt(),
                status.roundTrip(),
                skew,
                status.standing());
    }
}
