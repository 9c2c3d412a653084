package io.reactorraft.internal.groupstore;

import org.jspecify.annotations.Nullable;

/** The store answers, and this program cannot use what the store has. The message says what to do. */
public final class UnreadableException extends RuntimeException {

    private static final long serialVersionUID = 1;

    UnreadableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    static UnreadableException damaged(String record, String how) {
        return new UnreadableException(
                "the record '" + record + "' is damaged: " + how
                        + ". Restore all records of the group from one backup, or " + reset(record),
                null);
    }

    /** How to go on without this record. */
    static String reset(String record) {
        return record.startsWith(Blobs.STATE)
                ? "stop all instances and delete the group's records whose names begin with 'state-'. That loses the state, and keeps tokens and jobs"
                : "stop all instances and delete all records of the group. That loses the state, and what the group knows of its jobs";
    }
}
