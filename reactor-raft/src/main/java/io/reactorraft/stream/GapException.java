package io.reactorraft.stream;

/**
 * Signals that the exact sequence of commands after a position is not available. Read the state again with
 * {@code RaftNode.readAt}, and continue from the position of that read.
 *
 * <p>This is not a {@code RaftException}, because a new subclass would break exhaustive switches over that class.
 */
public final class GapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause of the gap. */
    public enum Kind {
        /** A snapshot has replaced a command after the position. Another member may still have that command. */
        COMPACTED,
        /** The position belongs to another group, or predates a restore, a forced new cluster or a new bootstrap. */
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
