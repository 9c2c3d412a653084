package io.reactorraft.sql;

import org.jspecify.annotations.Nullable;

/**
 * Signals that the table, its primary key or a required privilege is missing. The message ends with the
 * {@link #statement()} that fixes the problem.
 */
public final class SchemaException extends DatabaseException {

    private static final long serialVersionUID = 1L;

    private final String statement;

    SchemaException(String problem, String statement, @Nullable Throwable cause) {
        super(problem + " Run as an administrator of the database: " + statement, cause);
        this.statement = statement;
    }

    /** Returns the SQL that an administrator should run. */
    public String statement() {
        return statement;
    }
}
