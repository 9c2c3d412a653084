package io.reactorraft.simulation.hosts;

import io.reactorraft.simulation.replicas.Goal;
import java.util.EnumSet;
import java.util.List;

/** The moments of a copy, in their order, and those of a shard's return. A mishap may strike at each of them. */
enum Step {
    CAPTURED,
    HALF_SENT,
    FILE_SAVED,
    BEFORE_THE_MARK,
    AFTER_THE_MARK,
    STORE_EMPTIED,
    HALF_RESTORED,
    BEFORE_THE_FIRST_COMMIT,
    AFTER_THE_FIRST_COMMIT,
    THIN_SNAPSHOT_MARKED,

    NODE_STOPPED,
    LOG_DELETED,
    SNAPSHOTS_DELETED,
    STORE_DELETED,
    REJOIN_RECORDED;

    static final List<Step> OF_A_COPY = List.copyOf(EnumSet.range(CAPTURED, THIN_SNAPSHOT_MARKED));
    static final List<Step> OF_A_RETURN = List.copyOf(EnumSet.range(NODE_STOPPED, REJOIN_RECORDED));

    /** What is counted when a process dies here. */
    String crashOf(String whom) {
        return "crash of the " + whom + ": " + Goal.inWords(name());
    }
}
