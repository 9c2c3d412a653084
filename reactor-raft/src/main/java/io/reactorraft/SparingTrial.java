package io.reactorraft;

/**
 * Finds out whether commits are faster while {@link SpareFollowers} wait. They can be if members share cores or a disk. They can be slower,
 * too, since a spare follower does not stand in for one that is slow for a moment.
 *
 * <p>A trial times {@value #COMMITS} commits without sparing. Sparing then has to make as many in less time, and ends when that time is
 * over. The way that has won more of the latest trials is used until the next one. The clearer its lead, the later that comes.
 */
final class SparingTrial {

    /** Commits that are timed in each half of a trial. */
    static final int COMMITS = 64;

    /** Sparing loses its lead after so many lost trials at most. */
    private static final int MOST_LEAD = 4;

    /** At this lead, trials spare for some 3 % of the time. */
    private static final int LEAST_LEAD = -2;

    /** Sparing has this part of the time that the plain commits took. */
    private static final double CLEARLY_FASTER = 0.95;

    private enum Phase {
        PLAIN,
        SPARING,
        BETWEEN_TRIALS
    }

    private Phase phase = Phase.PLAIN;
    private int commitsLeft = COMMITS;
    private double nanosLeft;
    private int lead;

    /** Whether followers are to be spared now. */
    boolean spares() {
        return phase == Phase.SPARING || (phase == Phase.BETWEEN_TRIALS && lead > 0);
    }

    /** An entry was committed so long after it was appended. */
    void committed(long nanos) {
        commitsLeft--;
        if (phase == Phase.PLAIN) {
            nanosLeft += CLEARLY_FASTER * nanos;
            if (commitsLeft == 0) {
                begin(Phase.SPARING, COMMITS);
            }
        } else if (phase == Phase.SPARING) {
            nanosLeft -= nanos;
            if (commitsLeft == 0 || nanosLeft <= 0) {
                judge(nanosLeft > 0);
            }
        } else if (commitsLeft == 0) {
            nanosLeft = 0;
            begin(Phase.PLAIN, COMMITS);
        }
    }

    /** One win resets a negative lead, since the load may have changed. */
    private void judge(boolean hasWon) {
        lead = hasWon ? Math.min(Math.max(lead + 1, 0), MOST_LEAD) : Math.max(lead - 1, LEAST_LEAD);
        begin(Phase.BETWEEN_TRIALS, COMMITS << (lead > 0 ? lead : 1 - 2 * lead));
    }

    private void begin(Phase next, int commits) {
        phase = next;
        commitsLeft = commits;
    }
}
