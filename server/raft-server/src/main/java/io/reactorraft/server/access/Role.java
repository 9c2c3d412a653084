package io.reactorraft.server.access;

/** The permissions of a caller. Each role includes the roles before it. */
public enum Role {
    /** Reads and watches. Without a prefix, it also reads metrics and backups. */
    READ,
    /** Changes keys. */
    WRITE,
    /** Changes members, settings and leadership, and frees locks. It takes no prefix. */
    ADMIN;

    public boolean allows(Role needed) {
        return compareTo(needed) >= 0;
    }
}
