package io.reactorraft.server.store;

/**
 * Signals that a revision cannot be read, because it is compacted or does not exist yet. The caller should read again
 * without a revision.
 */
public final class RevisionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean compacted;

    RevisionException(long asked, long oldest, long latest) {
        super(
                asked < oldest
                        ? "revision " + asked + " is compacted, the oldest is " + oldest + ": read anew"
                        : "revision " + asked + " is ahead of the latest, " + latest + ": read anew",
                null,
                false,
                false);
        this.compacted = asked < oldest;
    }

    /** Returns true if the revision is compacted, and false if it does not exist yet. */
    public boolean isCompacted() {
        return compacted;
    }
}
