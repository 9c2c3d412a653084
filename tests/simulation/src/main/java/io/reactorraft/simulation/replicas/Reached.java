package io.reactorraft.simulation.replicas;

/** What a run has to reach, or it proves nothing. Rare things are demanded of many runs together. */
public enum Reached implements Goal {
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
    REPLACEMENT(0, 0),
    REPEATED_COMMAND_OF_A_SESSION(0, 50),
    FLOOD(0, 1),
    FORCED_CLUSTER(0, 10),
    COMMAND_REJECTED_FOR_ITS_STATE(0, 500),
    COMPARED_CHECK(1, 2_000),
    COMPARED_HASH(0, 200),
    STREAMED_COMMAND(0, 500),
    STREAMED_COMMAND_OF_A_PART(0, 500),
    STREAMED_COMMAND_OF_A_LATER_VERSION(0, 100),
    STREAMED_COMMAND_WITH_ANOTHER_TIME_THAN_ITS_ENTRY(0, 100),
    STREAM_FROM_A_READ(1, 0),
    STREAM_FROM_A_WRITE(0, 100),
    STREAM_FROM_A_STREAMED_COMMAND(0, 100),
    STREAM_AHEAD_OF_ITS_MEMBER(0, 10),
    STREAM_FROM_BEFORE_THE_LOG(0, 10),
    STREAM_STOPPED(0, 100),
    READ_AT_A_POSITION(0, 100),
    READ_AHEAD_OF_ITS_MEMBER(0, 5),
    GAP_COMPACTED(0, 20),
    GAP_OTHER_HISTORY(0, 10),
    GAP_UNDONE(0, 5);

    private final int inEachRun;
    private final int inHundredRuns;

    Reached(int inEachRun, int inHundredRuns) {
        this.inEachRun = inEachRun;
        this.inHundredRuns = inHundredRuns;
    }

    @Override
    public long leastIn(long runs) {
        return Math.max(inEachRun * runs, Goal.share(inHundredRuns, runs));
    }

    @Override
    public String toString() {
        return Goal.inWords(name());
    }
}
