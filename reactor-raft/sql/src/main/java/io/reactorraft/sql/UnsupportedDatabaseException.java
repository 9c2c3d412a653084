package io.reactorraft.sql;

/** Signals that the database is not PostgreSQL, MySQL, MariaDB or H2. Retrying does not help. */
public final class UnsupportedDatabaseException extends UnsupportedOperationException {

    private static final long serialVersionUID = 1L;

    UnsupportedDatabaseException(String product) {
        super("The database is " + product + ". A group can meet only in PostgreSQL, MySQL, MariaDB or H2.");
    }
}
