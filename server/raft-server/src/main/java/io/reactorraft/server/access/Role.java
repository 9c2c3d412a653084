package io.reactorraft.server.access;

/** The permissions of a caller. Each role includes the roles before it. */
public enum Role {
    /** Reads and watches. Without a prefix, it also reads metrics and backups. */
    READ,
    /** Changes keys. */
    WRITE,
    /** Frees locks. Without a prefix, it also changes members, settings and leadership. */
    ADMIN;

    public boolean allows(Role needed) {
        return compareTo(needed) >= 0;
    }
}
