package io.reactorraft.coordination;

/** The reason why a key has changed. */
public enum ChangeCause {
    /** Somebody has put or deleted the key. */
    WRITTEN,

    /** The key's time to live is over. */
    EXPIRED,

    /** The session that had registered the key has ended. */
    SESSION_ENDED,

    /** The cause is not known: {@link SharedMap#changes} brings a subscriber up to date that has just begun, or has missed changes. */
    SYNCED
}
