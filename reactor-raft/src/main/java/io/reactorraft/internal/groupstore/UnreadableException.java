package io.reactorraft.internal.groupstore;

import org.jspecify.annotations.Nullable;

/**
 * Signals that the store has answered with data that this program cannot use: the data is damaged, has a later format,
 * or is refused by a state machine. Unlike an outage, this fault does not pass by itself. The instance raises an alarm
 * and overwrites nothing, and the message tells the operator what to do.
 */
public final class UnreadableException extends RuntimeException {

    private static final long serialVersionUID = 1;

    UnreadableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    static UnreadableException damaged(String record, String how) {
        String cure = record.equals(StoredCertificates.NAME) || record.equals(StoredCertificates.SHARED)
                ? "Delete that record, and the instances create a new one"
                : "Restore all records of the group from one backup, or " + reset(record);
        return new UnreadableException("the record '" + record + "' is damaged: " + how + ". " + cure, null);
    }

    /** Returns the advice on how an operator can go on without this record, and what is lost that way. */
    static String reset(String record) {
        return record.startsWith(Blobs.STATE)
                ? "stop all instances and delete the group's records whose names begin with 'state-'. That loses the state, and keeps tokens and jobs"
                : "stop all instances and delete all records of the group. That loses the state, and what the group knows of its jobs";
    }
}
