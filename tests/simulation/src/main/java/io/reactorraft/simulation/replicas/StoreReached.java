package io.reactorraft.simulation.replicas;

/** What runs with state on disk have to reach, beside {@link Reached} and each {@link CrashPoint}. */
enum StoreReached implements Goal {
    HASH_OF_A_STORE(100),
    COMMIT(1_000),
    COMMIT_THAT_WAITS_FOR_A_PART(100),
    COMMANDS_LOST_BY_A_CRASH(100),
    START_FROM_A_NOTE(200),
    START_FROM_A_NOTE_AFTER_THE_MARK(50),
    SKIP_FROM_A_NOTE(100),
    THIN_MARK(300),
    STORES_SNAPSHOT_INTO_A_STORE(20),
    LEADERS_SNAPSHOT_INTO_A_STORE(20),
    STORES_SNAPSHOT_INTO_AN_ORDINARY_STATE_MACHINE(5),
    SNAPSHOT_READ_ACROSS_A_COMMIT(0),
    SNAPSHOT_CANCELLED(3),
    ORDINARY_MEMBER_BESIDE_A_STORE(20),
    CHANGE_TO_A_STORE(10),
    CHANGE_TO_AN_ORDINARY_STATE_MACHINE(20),
    BEGUN_ANEW_IN_A_STORE(5),
    IO_ERROR_IN_APPLY(5),
    IO_ERROR_IN_COMMIT(10),
    IO_ERROR_AFTER_COMMIT(10),
    IO_ERROR_IN_OPEN(5),
    IO_ERROR_IN_CLOSE(5),
    IO_ERROR_IN_RESTORE(2),
    IO_ERROR_IN_SNAPSHOT(2),
    REFUSED_MISSING_STORE(3),
    REFUSED_OLDER_STORE(2),
    REFUSED_FOREIGN_STORE(3),
    REFUSED_DAMAGED_NOTE(3),
    REFUSED_STORE_PAST_THE_LOG(2),
    REFUSED_STORE_OF_ANOTHER_TERM(2),
    REFUSED_ORDINARY_STATE_MACHINE(2),
    START_WITH_A_MISSING_OR_OLDER_STORE(5),
    RESTART_THAT_APPLIES_NOTHING_AGAIN(15);

    private final int inHundredRuns;

    StoreReached(int inHundredRuns) {
        this.inHundredRuns = inHundredRuns;
    }

    @Override
    public long leastIn(long runs) {
        return Goal.share(inHundredRuns, runs);
    }

    @Override
    public String toString() {
        return Goal.inWords(name());
    }
}
