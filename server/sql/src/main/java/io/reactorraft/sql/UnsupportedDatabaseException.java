package io.reactorraft.sql;

/** The database is none of PostgreSQL, MySQL, MariaDB and H2. Trying again does not help. */
public final class UnsupportedDatabaseException extends UnsupportedOperationException {

    private static final long serialVersionUID = 1L;

    UnsupportedDatabaseException(String product) {
        super("The database is " + product + ". A group can meet only in PostgreSQL, MySQL, MariaDB or H2.");
    }
}
