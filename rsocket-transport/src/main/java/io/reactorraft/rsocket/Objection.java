package io.reactorraft.rsocket;

import io.reactorraft.spi.Transport.Refusal;
import java.time.Instant;

/**
 * A refusal that blocks the traffic between two members, for all their groups or for one group.
 *
 * @param byPeer whether the other side refuses us; else we refuse it
 * @param since when that began
 */
record Objection(boolean byPeer, Refusal refusal, Instant since) {

    Objection(boolean byPeer, Refusal refusal) {
        this(byPeer, refusal, Instant.now());
    }

    /** Whether the same was said before. */
    boolean repeats(Objection before) {
        return byPeer == before.byPeer && refusal.verdict() == before.refusal.verdict();
    }

    /** The same objection, as it was put last. */
    Objection with(Refusal latest) {
        return new Objection(byPeer, latest, since);
    }
}
