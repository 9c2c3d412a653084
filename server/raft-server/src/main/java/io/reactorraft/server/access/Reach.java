package io.reactorraft.server.access;

/** Says whether a route admits a caller whose role holds only below some prefixes. */
public enum Reach {
    /** The caller needs the role for all keys. A route has this reach unless it asks for another. */
    EVERYTHING,

    /** Any prefix is enough to come in. The route asks the {@link Permit} about each key, name and session that it shows or changes. */
    BY_PREFIX
}
