package io.reactorraft.simulation.deployment;

import java.util.Locale;

/** What many runs have to reach together, or they prove nothing. */
public enum Reached {
    ACKNOWLEDGED_WRITE(500),
    ACKNOWLEDGED_WRITE_OF_A_SESSION(200),
    LINEARIZABLE_READ(500),
    GRANT(500),
    PLANNED_STOP(100),
    ROLLOUT(15),
    ROLLOUT_HELD_UP(10),
    LATE_LIST(4),
    KILL(50),
    PAUSE(10),
    PARTITION(15),
    RESTART_IN_PLACE(10),
    REUSED_ADDRESS(30),
    DELETION_OF_EVERYTHING(5),
    EMPTY_GROUP(100),
    GROUP_FROM_A_SURVIVOR(10),
    MEMBERSHIP_ENDED(15),
    SESSION_OF_AN_EARLIER_GROUP_REFUSED(2),
    WAIT_EXPLAINED(3),
    BOOTSTRAP_WITHOUT_A_LISTED_ADDRESS(1),
    FIVE_VOTERS(5),
    TWO_GROUPS_UNDER_A_LYING_LIST(3),
    STATE_SAVED(3),
    MORE_THAN_TWENTY_INSTANCES(0);

    private static final int FEWEST_RUNS = 25;

    private final int inHundredRuns;

    Reached(int inHundredRuns) {
        this.inHundredRuns = inHundredRuns;
    }

    /** How often this has to happen in so many runs. */
    public long leastIn(long runs) {
        long share = inHundredRuns * runs / (runs < 100 ? 200 : 100); // few runs vary more
        return runs < FEWEST_RUNS ? 0 : Math.max(share, runs / 1_000);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
