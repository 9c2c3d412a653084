package io.reactorraft;

/** The consistency level of a read, which says how fresh the result must be. */
public enum Consistency {
    /** Reflects everything that was acknowledged before the read began. A quorum confirms that (thesis §6.4). */
    LINEARIZABLE,
    /**
     * The same, but the leader trusts its clock instead of asking a quorum. Without lease reads in the group:
     * LINEARIZABLE.
     */
    LEASE,
    /**
     * The state of this node, which may be old. Refused if it is none that the group ever had, see {@link
     * Alarm.Kind#TWO_HISTORIES}.
     */
    STALE
}
