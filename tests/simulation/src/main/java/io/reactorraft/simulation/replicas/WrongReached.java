package io.reactorraft.simulation.replicas;

/** What many runs with a wrong replica have to reach together. */
public enum WrongReached implements Goal {
    FOLLOWER_WITH_ANOTHER_RULE_HALTED(15),
    LEADER_WITH_ANOTHER_RULE_HALTED_THE_OTHERS(10),
    HALT_IN_A_REPLAY(3),
    DIFFERENCE_AFTER_A_SKIP(3),
    FOLLOWER_WITH_ANOTHER_EFFECT_REPORTED(3),
    LEADER_WITH_ANOTHER_EFFECT_REPORTED(3),
    ROLLBACK_OF_THE_LEADER(2),
    RESTART_WITH_THE_DECIDING_CODE(30),
    REPLACEMENT_AFTER_A_SECOND_HALT(3),
    REPLACEMENT_FROM_A_SNAPSHOT(0),
    LAST_RESORT_AFTER_A_ROLLBACK(0),
    SERVICE_RESTORED(50),
    /** Not demanded, but counted: the oracle exempts these differences. */
    EXEMPT_DIFFERENCE(0),
    /** Not demanded, but counted: a member answers from its own state, before the check comes. */
    ACKNOWLEDGEMENT_THAT_THE_GROUP_REJECTED(0);

    private final int inHundredRuns;

    WrongReached(int inHundredRuns) {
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
