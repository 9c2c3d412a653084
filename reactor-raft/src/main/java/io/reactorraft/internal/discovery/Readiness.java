package io.reactorraft.internal.discovery;

import java.time.Duration;

/**
 * Decides when a rollout may go on: once the instance is listed, and has caught up if there is a leader. It cannot wait for a bootstrap,
 * since old instances that never answer stay until new ones are ready.
 *
 * <p><b>Threads.</b> The control queue; {@link #isReady} and {@link #caughtUp} on any thread.
 */
final class Readiness {

    /** An election, the first slow connections of a process, or an old list that lacks all members must not pass for the absence of a leader. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final int PATIENT_ROUNDS = 3;

    private final Instance instance;
    private final Listing listing;
    private long leaderlessNanos;
    private int leaderlessRounds;
    private volatile boolean hasCaughtUp;
    private volatile boolean hasNobodyToFollow;

    Readiness(Instance instance, Listing listing) {
        this.instance = instance;
        this.listing = listing;
    }

    /** A round has found no leader. */
    void noLeader() {
        long now = instance.nanoTime();
        if (leaderlessRounds == 0) {
            leaderlessNanos = now;
        }
        leaderlessRounds = Math.min(PATIENT_ROUNDS, leaderlessRounds + 1);
        boolean isLong = leaderlessRounds == PATIENT_ROUNDS && now - leaderlessNanos >= PATIENCE.toNanos();
        if (listing.wasListed() && isLong) {
            hasNobodyToFollow = true;
        }
    }

    void leaderFound() {
        leaderlessRounds = 0;
    }

    void caughtUp() {
        hasCaughtUp = true;
    }

    boolean isReady() {
        return listing.wasOverdue()
                || hasNobodyToFollow
                || (hasCaughtUp && (listing.wasListed() || instance.settings().isStandalone()));
    }
}
