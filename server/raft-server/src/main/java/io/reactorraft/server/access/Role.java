package io.reactorraft.server.access;

/** The permissions of a caller. Each role includes the roles before it. */
public enum Role {
    /** Reads and watches everything, metrics too. */
    READ,
    /** Changes keys. */
    WRITE,
    /** Changes members, settings and leadership. */
    ADMIN;

    public boolean allows(Role needed) {
        return compareTo(needed) >= 0;
    }
}
