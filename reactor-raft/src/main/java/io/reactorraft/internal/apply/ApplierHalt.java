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
 * @param write what is known about the entry's past, which decides whether a skip is advised
 */
public record ApplierHalt(String name, long index, String part, Throwable cause, Write write) {

    /** Why the entry may be a write that was acknowledged. A skip would discard such a write. */
    public enum Write {
        /** Nothing suggests that anybody has applied the entry. */
        NEW,
        /** The codec failed, although some release of it has encoded the command. */
        UNREADABLE,
        /** This member had the entry before it was started, or before it went back to a snapshot. */
        REPLAYED,
        /** A leader's check says that the entry was applied. */
        ACCEPTED
    }

    /**
     * Says whether a halted member could undo the entry at which it halted.
     *
     * @param obstacle why not; empty: it could
     */
    public record UndoCheck(ApplierHalt from, String obstacle) {}

    static ApplierHalt at(String name, Entry entry, Throwable cause, Write write) {
        String part = EntryApplication.payloadOf(entry).getPart();
        return new ApplierHalt(name, entry.getIndex(), part, cause, write);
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
                + "; " + advice();
    }

    private String advice() {
        return switch (write) {
            case NEW ->
                "ask another member, and either restart this one or, where all halt there and none has ever applied"
                        + " the entry, skip(" + index + ")";
            case UNREADABLE ->
                "the command cannot be decoded. Run the release that can read it. A skip would discard an"
                        + " acknowledged write if any release has applied the command";
            case REPLAYED ->
                "this member is replaying the entry. Run the release that can read and apply it. A skip would discard"
                        + " an acknowledged write if any release has applied the entry";
            case ACCEPTED ->
                "a leader has applied the entry. Restart this member with the release that can read and apply it. A"
                        + " skip would discard an acknowledged write";
        };
    }
}
