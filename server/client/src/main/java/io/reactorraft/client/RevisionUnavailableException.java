package io.reactorraft.client;

/**
 * Signals that a revision was compacted or does not exist, for example after a restore. Read the keys again, and
 * restart the watch from the current revision.
 */
public final class RevisionUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RevisionUnavailableException(String message) {
        super(message);
    }
}
