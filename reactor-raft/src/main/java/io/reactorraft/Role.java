package io.reactorraft;

/** The role of a node in its group. */
public enum Role {
    /** The node is the leader and has applied everything that earlier leaders committed. */
    LEADER,
    /** The node follows a leader or is waiting for a leader. */
    FOLLOWER,
    /** The node is campaigning, or has won the election and is still applying earlier entries. */
    CANDIDATE,
    /** The node replicates the log but does not vote. */
    LEARNER
}
