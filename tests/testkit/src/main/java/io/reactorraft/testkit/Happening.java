package io.reactorraft.testkit;

/** The events that a simulation counts, to show which situations a run has covered. */
public enum Happening {
    /** A node became leader of a term. */
    ELECTION,
    /** A conflicting suffix of a log was truncated. */
    TRUNCATION,
    /** A snapshot was taken and the log before it compacted. */
    SNAPSHOT,
    /** A follower was brought up to date by a snapshot. */
    SNAPSHOT_INSTALLED,
    /** The group entered a joint configuration. */
    JOINT_CHANGE,
    /** One member was added, removed, promoted or demoted in a single step. */
    SIMPLE_CHANGE,
    /** A membership change was requested. */
    CHANGE_ASKED,
    /** A membership change was reported as complete. */
    CHANGE_DONE,
    /** A membership change was reported as rejected or not yet complete. */
    CHANGE_NOT_DONE,
    /** A process that tried to join was permanently rejected or reached no member. */
    JOIN_REFUSED,
    /** A removed or replaced member was rejected by its peers and terminated. */
    REFUSED_FOR_GOOD,
    /** A removed member detected its removal and stopped gracefully. */
    REMOVED_ENDED,
    /** A leadership transfer to a specific member was requested. */
    TRANSFER,
    /** A process was killed. */
    CRASH,
    /** A process was killed and lost writes that had not been synced. */
    LOSSY_CRASH,
    /** A disk was emptied, and its member replaced by another one. */
    WIPED_DISK,
    /** A member with a wiped disk restarted with the group's initial member list. */
    FIRST_FLAGS_AGAIN,
    /** A data directory was restored from an older copy, and its member was rejected. */
    OLDER_COPY_REFUSED,
    /** A clone of a machine was started alongside the original, and was rejected. */
    CLONE_REFUSED,
    /** Data directories were restored from different times, and a member with a diverged log was quarantined. */
    HISTORY_KEPT_APART,
    /** A member was started at another address. */
    MEMBER_MOVED,
    /** An fsync failed, and the node terminated. */
    DISK_FAILURE,
    /** The network was partitioned in one or both directions. */
    PARTITION,
    /** A whole process was paused. */
    PAUSE,
    /** A proposal was acknowledged as applied. */
    WRITE_ACKNOWLEDGED,
    /** A proposal failed with an unknown outcome. */
    OUTCOME_UNKNOWN,
    /** A proposal failed with the guarantee that it will never be applied. */
    NOT_APPLIED,
    /** A client cancelled before receiving an outcome, either immediately or while its command was in flight. */
    CLIENT_LEFT,
    /** A linearizable read succeeded, confirmed by a quorum or by a lease. */
    READ_ANSWERED,
    /** A lease read succeeded in a group that has lease reads enabled. */
    LEASE_READ_ANSWERED,
    /** A command in a session was retried and received an outcome. */
    RETRY_SETTLED,
    /** A stream of commands ended before all of it was applied. */
    STREAM_BROKEN,
    /** A stream of commands was applied to its end. */
    STREAM_COMPLETED,
    /** Leader-only work started. */
    LEADER_WORK,
    /** A leader with an unresponsive disk handed over its leadership. */
    STALLED_LEADER_REPLACED,
    /** A member concluded, correctly or not, that a peer's process had terminated. */
    PROCESS_GONE,
    /** A leader was killed, and another one led within half an election timeout. */
    FAST_FAILOVER,
    /** A message was lost. */
    MESSAGE_LOST,
    /** A message was delivered twice. */
    MESSAGE_DUPLICATED,
    /** A whole history of clients was found to be linearizable with respect to its model. */
    HISTORY_LINEARIZABLE,
    /** The linearizability search reached its limit. The history was still checked against the order of the log. */
    HISTORY_UNDECIDED
}
