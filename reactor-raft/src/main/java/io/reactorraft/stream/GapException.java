package io.reactorraft.stream;

/**
 * The commands after a position cannot be told exactly. Read the state again with {@code RaftNode.readAt}, and go on from the position of
 * that read.
 *
 * <p>This is no {@code RaftException}, because programs may switch over all kinds of that sealed class.
 */
public final class GapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause of the gap. */
    public enum Kind {
        /** A snapshot has replaced a command after the position. Another member may still have that command. */
        COMPACTED,
        /** The position is of another group, or from before a restore, a forced cluster or a new group with discovery. */
        OTHER_HISTORY,
        /** The group has skipped an entry at or before the position, and the subscriber may have seen that entry's effect. */
        UNDONE
    }

    private final Kind kind;

    public GapException(Kind kind, String message) {
        super(message, null, true, false); // tells the caller what to do, not where we are: no stack trace
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
