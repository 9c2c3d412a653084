package io.reactorraft.client;

/** The servers have forgotten a revision, or never had it, as after a restore. Read the keys anew, and watch from there. */
public final class RevisionUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RevisionUnavailableException(String message) {
        super(message);
    }
}
