package io.reactorraft.sql;

/** Why a statement has failed. */
enum Fault {
    NO_TABLE,
    NO_RIGHT,
    NO_KEY,
    DUPLICATE,
    /** The database has rolled the statement back in favour of another. */
    CONFLICT,
    READ_ONLY,
    OTHER
}
