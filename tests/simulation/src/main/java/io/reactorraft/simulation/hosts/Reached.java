package io.reactorraft.simulation.hosts;

import io.reactorraft.simulation.replicas.Goal;

/** What the runs have to reach, beside a crash at each {@link Step}. The number is the least in a thousand runs. */
enum Reached {
    ACKNOWLEDGED_WRITE(100_000),
    VOTE(5_000),
    STREAMED_COPY(1_000),
    FILE_OF_AN_ORDINARY_STATE_MACHINE(200),
    FILE_AS_THE_FALLBACK(3),
    RETURN_WITHOUT_A_COPY(500),
    RETURN_TO_A_NEW_LEADER_WITHOUT_A_COPY(150),
    ONE_COPY_BESIDE_A_BUSY_GROUP(200),
    ALL_PLACES_OF_A_SENDER_TAKEN(50),
    BUSY_RECEIVER(200),
    CAPTURE_GIVEN_UP_AT_THE_FLOOR(20),
    CUT_TRANSFER(50),
    SECOND_SUBSCRIPTION(20),
    NEW_LEADER_DURING_A_COPY(50),
    FULL_DISK(50),
    REPLACED_MACHINE(200),
    SHARD_REPLACED(100),
    SHARD_REMOVED_AND_ADDED(100),
    RETURN_BESIDE_A_STALE_VOTER(30);

    private final int inThousandRuns;

    Reached(int inThousandRuns) {
        this.inThousandRuns = inThousandRuns;
    }

    int inThousandRuns() {
        return inThousandRuns;
    }

    @Override
    public String toString() {
        return Goal.inWords(name());
    }
}
