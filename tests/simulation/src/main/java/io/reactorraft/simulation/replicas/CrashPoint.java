package io.reactorraft.simulation.replicas;

/** The moments between two steps at which the process of a member with a store on disk may die. */
enum CrashPoint implements Goal {
    BEFORE_THE_OPEN_OF_A_START(8),
    AFTER_THE_OPEN_OF_A_START(8),
    BEFORE_A_COMMIT(4),
    AFTER_A_COMMIT(4),
    BEFORE_A_CLOSE(10),
    AFTER_A_CLOSE(10),
    BEFORE_THE_OPEN_OF_A_SKIP(15),
    AFTER_THE_OPEN_OF_A_SKIP(15),
    WHILE_THE_DIRECTORY_IS_EMPTIED(30),
    BEFORE_THE_OPEN_OF_A_NEW_STORE(10),
    AFTER_THE_OPEN_OF_A_NEW_STORE(10),
    IN_A_RESTORE(30),
    BEFORE_THE_FIRST_COMMIT(15),
    AFTER_THE_FIRST_COMMIT(15),
    BEFORE_SAVE(3),
    AFTER_SAVE(3),
    BEFORE_MARK(3),
    AFTER_MARK(3),
    BEFORE_OLDER_ARE_DELETED(3),
    AFTER_OLDER_ARE_DELETED(3),
    BEFORE_COMPACTION(4),
    AFTER_COMPACTION(4);

    private static final int IN_HUNDRED_RUNS = 5;

    private final int percent;

    CrashPoint(int percent) {
        this.percent = percent;
    }

    /** The chance of a crash, in a run that has crashes here. It is higher for moments that seldom come. */
    int percent() {
        return percent;
    }

    @Override
    public long leastIn(long runs) {
        return Goal.share(IN_HUNDRED_RUNS, runs);
    }

    @Override
    public String toString() {
        return "crash " + Goal.inWords(name());
    }
}
