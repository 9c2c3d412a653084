package io.reactorraft.simulation.replicas;

import java.util.Locale;

/** What a run has to reach, or it proves nothing. Rare things are demanded of many runs together. */
public enum Reached {
    ACKNOWLEDGED_COMMAND(1, 0),
    ACKNOWLEDGED_COMMAND_OF_A_PART(1, 0),
    LINEARIZABLE_READ(1, 0),
    ROLLING_RESTART(1, 0),
    SNAPSHOT(1, 0),
    FAILURE_ON_ALL(1, 0),
    SKIP(1, 150),
    CRASH(1, 0),
    PARTITION(1, 0),
    SNAPSHOT_FAULT(1, 0),
    BEGAN_WITH_ELECTIONS_ONLY(0, 20),
    BEGAN_WITH_A_PART_ONLY(0, 20),
    FAILURE_ON_SOME(0, 50),
    SKIP_FROM_A_SNAPSHOT_WITHOUT_STATE_MACHINE(0, 5),
    SKIP_WITHOUT_ANY_SNAPSHOT(0, 5),
    SKIP_REFUSED_WHILE_A_VOTER_IS_AWAY(0, 10),
    SKIP_WITH_A_NAMED_VOTER(0, 10),
    ACKNOWLEDGEMENT_UNDONE(0, 3),
    CORRECTED_RESTART(0, 10),
    REPLACEMENT(0, 0);

    private final int inEachRun;
    private final int inHundredRuns;

    Reached(int inEachRun, int inHundredRuns) {
        this.inEachRun = inEachRun;
        this.inHundredRuns = inHundredRuns;
    }

    /** How often this has to happen in so many runs. */
    public long leastIn(long runs) {
        return Math.max(inEachRun * runs, runs < 20 ? 0 : inHundredRuns * runs / 100);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
