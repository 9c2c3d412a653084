package io.reactorraft;

import java.time.Instant;

/**
 * The bootstrap of a self-managed group. Writes from before it may be lost: an application that keeps data in the group fills the data in
 * again when it gets this event.
 *
 * @param time by the clock of the instance that bootstrapped the group
 * @param firstTerm lower than every term of this group's leaders, and higher than the terms of earlier groups
 * @param founderId the id of the member that bootstrapped the group; no other group has this id
 * @param byThisInstance whether this instance bootstrapped the group; all others joined it, perhaps much later
 */
public record GroupBegan(Instant time, long firstTerm, Origin origin, String founderId, boolean byThisInstance) {

    /** The id of the group, which is that of the instance that bootstrapped the group. */
    public String id() {
        return founderId;
    }

    /** The state with which a group begins. */
    public enum Origin {
        /** No instance had a state. This is the first start, or the state was lost with the last instance. */
        EMPTY("empty"),
        /** The newest state that a running instance had. The last acknowledged writes may be missing. */
        SURVIVOR("from a survivor, possibly incomplete"),
        /** The state that the last member put into the {@linkplain Discovery#inStore store} when it stopped. No write is missing. */
        SAVED("saved at an orderly stop"),
        /** The latest state in the store, after a crash. The last acknowledged writes may be missing. */
        SAVED_EARLIER("saved, possibly incomplete");

        private final String description;

        Origin(String description) {
            this.description = description;
        }

        /** The words that logs and health use. */
        public String description() {
            return description;
        }
    }
}
