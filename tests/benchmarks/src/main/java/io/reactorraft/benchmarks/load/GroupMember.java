package io.reactorraft.benchmarks.load;

import java.util.concurrent.CompletionStage;

/** A process that is a member of {@link #count} groups. The groups are numbered from 0, and their state machines count commands. */
public interface GroupMember extends Contender {
    /** The system property with the number of groups. */
    String COUNT = "benchmarks.groups";

    static int count() {
        return Integer.getInteger(COUNT, 1);
    }

    /** The index of the process that should lead the group. */
    static int preferredLeader(int group) {
        return group % Place.MEMBERS;
    }

    boolean leadsGroup(int group);

    /** Completes when a majority has fsynced the command, and this process has applied it. */
    CompletionStage<?> write(int group, byte[] command);

    /** How many commands this process's state machine has applied. */
    CompletionStage<Long> applied(int group);

    /** Begins to hand a group that this process leads to its preferred leader. If that fails, the call is repeated. */
    void handOver(int group);

    /** The term in which this process is. 0 if the system does not say. */
    default long term(int group) {
        return 0;
    }

    /** Whether the group sleeps in this process. The question does not wake the group. */
    default boolean isAsleep(int group) {
        return false;
    }

    /** Returns when this process has caught up in every group. */
    default void awaitReady() {}

    /** Stops all groups in order. */
    default void stop() {}
}
