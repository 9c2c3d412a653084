package io.reactorraft.coordination.internal.backend;

/**
 * What has become of one key.
 *
 * @param session to which the key's value belongs; 0: none; negative: not known
 */
public record KeyState(Kind kind, long session) {
    public static final KeyState DELETED = new KeyState(Kind.DELETED, 0);
    public static final KeyState ENDED = new KeyState(Kind.ENDED, 0);
    public static final KeyState MISSING = new KeyState(Kind.MISSING, 0);
    public static final KeyState OWNER_UNKNOWN = present(-1);

    /** Whether the key has a value, or why it has none. */
    public enum Kind {
        PRESENT,

        /** A request has deleted the key. */
        DELETED,

        /** The key's session or its time to live has ended. */
        ENDED,

        /** The change that removed the key was not seen. */
        MISSING
    }

    public static KeyState present(long session) {
        return new KeyState(Kind.PRESENT, session);
    }
}
