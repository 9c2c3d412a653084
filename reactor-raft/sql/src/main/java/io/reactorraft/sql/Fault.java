package io.reactorraft.sql;

/**
 * The reason why a statement has failed, independent of the database and the driver. {@link Dialect} maps error codes
 * to these values. {@link Table} uses them to decide on a retry, and {@link Diagnosis} to choose a message.
 */
enum Fault {
    NO_TABLE,
    /** The user lacks a privilege that the statement needs. */
    NO_RIGHT,
    /** The table lacks its primary key. */
    NO_KEY,
    /** The row or the table exists already. */
    DUPLICATE,
    /** The database has rolled the statement back in favour of a concurrent transaction, so a retry may succeed. */
    CONFLICT,
    READ_ONLY,

    /** The server lacks a syntax, a function or a setting that the statement uses. */
    NOT_UNDERSTOOD,

    OTHER
}
