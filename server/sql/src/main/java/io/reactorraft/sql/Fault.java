package io.reactorraft.sql;


/** Why a statement has failed. */
enum Fault {
    NO_TABLE,
    NO_RIGHT,
    DUPLICATE,
    /** The database has rolled the statement back in favour of another. */
    CONFLICT,
    READ_ONLY,
    OTHER;

    /** Whether the connection is known to be of further use. After a failover only a new connection finds the new primary. */
    boolean keepsConnection() {
        return this != READ_ONLY && this != OTHER;
    }
}
