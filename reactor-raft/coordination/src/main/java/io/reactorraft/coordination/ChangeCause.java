package io.reactorraft.coordination;

/** The reason why a key has changed. */
public enum ChangeCause {
    /** A caller put or deleted the key. */
    WRITTEN,

    /** The key's time to live expired. */
    EXPIRED,

    /** The session that had registered the key has ended. */
    SESSION_ENDED,

    /** The cause is unknown, because {@link SharedMap#changes} is synchronising a new or lagging subscriber. */
    SYNCED
}
