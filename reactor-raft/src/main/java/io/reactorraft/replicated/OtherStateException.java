package io.reactorraft.replicated;

/** This replica has applied an entry that the group passes over. No other entry can mend that, so the member has to be replaced. */
public final class OtherStateException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final long passedOver;

    OtherStateException(long passedOver) {
        super("the group passes over index " + passedOver
                + ", which was applied here: the state of this member differs, replace it");
        this.passedOver = passedOver;
    }

    /** The index of that entry. */
    public long passedOver() {
        return passedOver;
    }
}
