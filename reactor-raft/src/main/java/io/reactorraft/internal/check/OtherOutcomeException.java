package io.reactorraft.internal.check;

/** This member has accepted a command that its group rejected, or the other way round. No entry is to blame, so no skip helps. */
public final class OtherOutcomeException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    OtherOutcomeException(String message) {
        super(message);
    }
}
