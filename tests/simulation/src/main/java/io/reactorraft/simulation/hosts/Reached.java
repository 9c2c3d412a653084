package io.reactorraft.simulation.hosts;

import io.reactorraft.simulation.replicas.Goal;

/** What the runs have to reach, beside a crash at each {@link Step}. The number is the least in a hundred runs. */
enum Reached {
    ACKNOWLEDGED_WRITE(10_000),
    VOTE(500),
    STREAMED_COPY(100),
    FILE_OF_AN_ORDINARY_STATE_MACHINE(20),
    FILE_AS_THE_FALLBACK(0),
    RETURN_WITHOUT_A_COPY(50),
    RETURN_TO_A_NEW_LEADER_WITHOUT_A_COPY(15),
    ONE_COPY_BESIDE_A_BUSY_GROUP(20),
    ALL_PLACES_OF_A_SENDER_TAKEN(5),
    BUSY_RECEIVER(20),
    CAPTURE_GIVEN_UP_AT_THE_FLOOR(2),
    CUT_TRANSFER(5),
    SECOND_SUBSCRIPTION(2),
    NEW_LEADER_DURING_A_COPY(10),
    FULL_DISK(10),
    REPLACED_MACHINE(20),
    SHARD_REPLACED(10),
    SHARD_REMOVED_AND_ADDED(10),
    RETURN_BESIDE_A_STALE_VOTER(3);

    private final int inHundredRuns;

    Reached(int inHundredRuns) {
        this.inHundredRuns = inHundredRuns;
    }

    int inHundredRuns() {
        return inHundredRuns;
    }

    @Override
    public String toString() {
        return Goal.inWords(name());
    }
}
