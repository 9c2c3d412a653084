package io.reactorraft;

/** The reason why a node ended without a failure. */
public enum Ending {
    /** It was asked to stop. */
    STOPPED,
    /** It was removed from its group; its data directory is not to be used again. */
    REMOVED
}
