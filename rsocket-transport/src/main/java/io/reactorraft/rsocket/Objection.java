package io.reactorraft.rsocket;

import io.reactorraft.spi.Transport.Refusal;
import java.time.Instant;

/**
 * A handshake rejection that blocks the traffic between two members, for one group or for all groups.
 *
 * @param byPeer true if the peer rejects this member, false if this member rejects the peer
 * @param since the time of the first such rejection
 */
record Objection(boolean byPeer, Refusal refusal, Instant since) {

    Objection(boolean byPeer, Refusal refusal) {
        this(byPeer, refusal, Instant.now());
    }

    boolean repeats(Objection before) {
        return byPeer == before.byPeer && refusal.verdict() == before.refusal.verdict();
    }

    Objection with(Refusal latest) {
        return new Objection(byPeer, latest, since);
    }
}
