package io.reactorraft.internal.check;

/** This member has accepted a command that its group rejected, or the other way round. */
public final class OtherOutcomeException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final long commandIndex;

    OtherOutcomeException(long commandIndex, String message) {
        super(message);
        this.commandIndex = commandIndex;
    }

    /** The first command that differs. The difference is void if the group skips that command or an earlier one. */
    public long commandIndex() {
        return commandIndex;
    }
}
