package io.reactorraft;

import java.time.Instant;

/**
 * Reports that a {@link SelfManagedGroup} was bootstrapped. Earlier writes may have been lost, so an application that
 * keeps data in the group should write that data again when it receives this event.
 *
 * @param time the time of the bootstrap, by the clock of the bootstrapping instance
 * @param firstTerm a term below those of all leaders of this group, and above the terms of earlier groups
 * @param founderId the id of the member that bootstrapped the group, which is unique to this group
 * @param byThisInstance true if this instance bootstrapped the group, false if it joined, possibly much later
 */
public record GroupBegan(Instant time, long firstTerm, Origin origin, String founderId, boolean byThisInstance) {

    /** Returns the group's id, which is the id of the member that bootstrapped it. */
    public String id() {
        return founderId;
    }

    /** The source of a group's initial state. */
    public enum Origin {
        /** No instance had a state. This is the first start, or the state was lost with the last instance. */
        EMPTY("empty"),
        /** The newest state that a running instance had. The last acknowledged writes may be missing. */
        SURVIVOR("from a survivor, possibly incomplete"),
        /** The state in the {@linkplain Discovery#inStore discovery database}, or a restored backup. No write is missing. */
        SAVED("saved, and complete"),
        /** The latest state that a group without a stored log saved before a crash, as up to release 0.7. The last acknowledged writes may be missing. */
        SAVED_EARLIER("saved, possibly incomplete");

        private final String description;

        Origin(String description) {
            this.description = description;
        }

        /** Returns the text that appears in logs and health details. */
        public String description() {
            return description;
        }
    }
}
