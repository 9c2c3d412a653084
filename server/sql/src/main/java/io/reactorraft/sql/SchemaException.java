package io.reactorraft.sql;

import org.jspecify.annotations.Nullable;

/** The table, its key or a right to it is missing. The message ends with the {@link #statement()} that mends this. */
public final class SchemaException extends DatabaseException {

    private static final long serialVersionUID = 1L;

    private final String statement;

    SchemaException(String problem, String statement, @Nullable Throwable cause) {
        super(problem + " Run as an administrator of the database: " + statement, cause);
        this.statement = statement;
    }

    /** The SQL for an administrator to run. */
    public String statement() {
        return statement;
    }
}
