package io.reactorraft.core;

/** The place of a member in its group. While the configuration is joint, an old side and a new side of voters must both agree (§6). */
enum Seat {
    /** Votes on every side there is. */
    VOTER(true, true),
    /** Votes on the new side only, and is a voter afterwards. */
    ARRIVING(false, true),
    /** Votes on the old side only, and is no member afterwards. */
    DEPARTING(true, false),
    /** Votes on the old side only, and is a learner afterwards. */
    DEMOTED(true, false),
    /** Receives the log, and has no vote. */
    LEARNER(false, false);

    final boolean isOnOldSide;
    final boolean isOnNewSide;

    Seat(boolean isOnOldSide, boolean isOnNewSide) {
        this.isOnOldSide = isOnOldSide;
        this.isOnNewSide = isOnNewSide;
    }

    /** The seat during a joint phase that leads to this seat. */
    Seat reachedFrom(boolean wasVoter) {
        if (this == VOTER) {
            return wasVoter ? VOTER : ARRIVING;
        }
        return wasVoter ? DEMOTED : LEARNER;
    }
}
