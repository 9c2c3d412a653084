package io.reactorraft.internal.read;

import io.reactorraft.core.LeaseRounds;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The lease of this leader (thesis §6.4.1): the time until which no other leader can have committed anything. Both clocks must say so: the
 * monotonic one stands still while the machine is suspended, and the other one may be set back.
 *
 * <p>The core numbers its rounds of heartbeats. The time of each round is noted before its messages leave. Once a
 * quorum has answered a round, the lease lasts for 0.8 of their promise from that time. The rest allows for clocks
 * that run at different speeds.
 *
 * <p><b>Threads.</b> The loop updates it, any thread asks. A reader asks again after it has read the state, and must
 * get the same term: the process may have stood still in between, while another member led.
 */
final class Lease {

    /** Rounds without an answer whose times are kept. */
    static final int MAX_ROUNDS = 1_024;

    /** The length of a lease in tenths of a promise. */
    private static final int TENTHS = 8;

    private static final LeaseEnd NONE = new LeaseEnd(0, 0, 0, 0, false);

    private final LongSupplier nanoTime;
    private final InstantSource wallClock;
    private final BooleanSupplier switchedOn;
    private final ArrayDeque<HeartbeatRound> rounds = new ArrayDeque<>();
    private long term;
    private long lastSeen;
    private boolean counting;
    private volatile LeaseEnd until = NONE;

    private record HeartbeatRound(long round, long nanos, long millis) {}

    /** The end of a lease. The term 0 means that there is no lease. */
    private record LeaseEnd(long term, long round, long nanos, long millis, boolean unlimited) {}

    /**
     * No lease yet.
     *
     * @param switchedOn whether the group has lease reads
     */
    Lease(LongSupplier nanoTime, InstantSource wallClock, BooleanSupplier switchedOn) {
        this.nanoTime = nanoTime;
        this.wallClock = wallClock;
        this.switchedOn = switchedOn;
    }

    /**
     * Takes in the core's rounds. Called before any message of theirs leaves, and before one that has another member
     * campaign.
     */
    void update(long currentTerm, LeaseRounds now, long promiseNanos) {
        if (currentTerm != term || now.begun() == 0) {
            term = currentTerm;
            counting = false;
            rounds.clear();
            until = NONE;
        }
        if (now.begun() > 0) {
            note(now);
            settle(now, promiseNanos / 10 * TENTHS);
        }
    }

    private void note(LeaseRounds now) {
        if (!counting) {
            counting = true; // the times of earlier rounds were not noted
        } else if (now.begun() > lastSeen) {
            rounds.add(new HeartbeatRound(now.begun(), nanoTime.getAsLong(), wallClock.millis()));
            if (rounds.size() > MAX_ROUNDS) {
                rounds.removeFirst();
            }
        }
        lastSeen = now.begun();
    }

    private void settle(LeaseRounds now, long lengthNanos) {
        HeartbeatRound latest = null;
        while (!rounds.isEmpty() && rounds.getFirst().round <= now.confirmed()) {
            latest = rounds.removeFirst();
        }
        if (now.unlimited()) {
            until = new LeaseEnd(term, 0, 0, 0, true);
        } else if (latest != null) {
            until = new LeaseEnd(
                    term, latest.round, latest.nanos + lengthNanos, latest.millis + lengthNanos / 1_000_000, false);
        } else if (until.unlimited || now.confirmed() < until.round) {
            until = NONE; // the voters have changed, and those of today have not promised so much
        }
    }

    /** The term in which this node leads and holds its lease; 0 if it does not. */
    long term() {
        LeaseEnd at = until;
        boolean holds = at.unlimited || (at.nanos - nanoTime.getAsLong() > 0 && at.millis - wallClock.millis() > 0);
        return holds && switchedOn.getAsBoolean() ? at.term : 0;
    }
}
