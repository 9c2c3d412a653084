package io.reactorraft.coordination.internal.store;

/** Lets a transaction check sessions and locks. It is asked on the apply thread, while the transaction is applied. */
public interface Owners {
    /** For a store without a coordination beside it. */
    Owners NONE = new Owners() {
        @Override
        public boolean lives(long session) {
            return false;
        }

        @Override
        public boolean holds(String name, long fence) {
            return false;
        }
    };

    /** Whether the session is open, and no operator has revoked it. */
    boolean lives(long session);

    /** Whether a session that {@link #lives} holds the lock or the leadership of this name, with this fencing token. */
    boolean holds(String name, long fence);
}
