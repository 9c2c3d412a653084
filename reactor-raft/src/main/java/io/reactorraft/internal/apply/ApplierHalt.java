package io.reactorraft.internal.apply;

import io.reactorraft.RaftException;
import io.reactorraft.internal.check.OtherOutcomeException;
import io.reactorraft.proto.Entry;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.replicated.OtherStateException;

/**
 * The index at which an applier halted, and the cause. Raft goes on meanwhile, but work that needs the state does not.
 *
 * @param index of the entry that could not be applied
 * @param part whose state machine failed on it; empty: the application's own
 */
public record ApplierHalt(String name, long index, String part, Throwable cause) {

    /**
     * Says whether a halted member could undo the entry at which it halted.
     *
     * @param obstacle why not; empty: it could
     */
    public record WayBack(ApplierHalt from, String obstacle) {}

    static ApplierHalt at(String name, Entry entry, Throwable cause) {
        String part = EntryApplication.payloadOf(entry).getPart();
        return new ApplierHalt(name, entry.getIndex(), part, cause);
    }

    /** Whether passing over this index may help. */
    public boolean isFreedBy(long skippedIndex) {
        return index == skippedIndex && !concernsThisMemberAlone();
    }

    /** Nothing is wrong with the entry. The program is too old for it, or the state is not that of the others. */
    private boolean concernsThisMemberAlone() {
        return cause instanceof NewerRulesException || hasOtherState();
    }

    /** Whether even the state from before the entry is not the group's. */
    boolean hasOtherState() {
        return cause instanceof OtherStateException || cause instanceof OtherOutcomeException;
    }

    /** What requests at this node are told. */
    public RaftException.Stopped refusal() {
        return new RaftException.Stopped(message(), cause);
    }

    public String message() {
        if (concernsThisMemberAlone()) {
            return name + " applies nothing from the entry at index " + index + " on: " + cause.getMessage();
        }
        return name + " could not apply the entry at index " + index
                + (part.isEmpty() ? "" : ", a command for the part '" + part + "',")
                + " and applies nothing after it: " + cause
                + "; ask another member, and either restart this one or, where all halt there, skip(" + index + ")";
    }
}
