package io.reactorraft;

/** The role of a node in its group. */
public enum Role {
    /** It leads, and has applied everything that earlier leaders committed. */
    LEADER,
    /** It follows a leader, or waits for one. */
    FOLLOWER,
    /** It campaigns, or has won and not caught up yet. */
    CANDIDATE,
    /** It gets the log and has no vote. */
    LEARNER
}
