package io.reactorraft;

/** The reason why a node terminated without a failure. */
public enum Ending {
    /** The node was asked to stop. */
    STOPPED,
    /** The node was removed from its group. Its data directory must not be used again. */
    REMOVED
}
