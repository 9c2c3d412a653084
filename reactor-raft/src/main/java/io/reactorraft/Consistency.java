package io.reactorraft;

/** The consistency level of a read, which says how fresh the result must be. */
public enum Consistency {
    /** Sees every write acknowledged before the read started. A quorum confirms the read (Raft thesis §6.4). */
    LINEARIZABLE,
    /**
     * Like LINEARIZABLE, but if {@linkplain RaftNode#setLeaseReads lease reads} are enabled, the leader does not contact a quorum for each
     * read. It relies on its clock to know that no other leader can have committed writes since the last heartbeats.
     */
    LEASE,
    /**
     * Reads this node's local state, which may be outdated. The read is rejected if that state has diverged from the
     * group's ({@link Alarm.Kind#TWO_HISTORIES}).
     */
    STALE
}
