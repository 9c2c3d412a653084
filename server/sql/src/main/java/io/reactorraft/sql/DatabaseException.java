package io.reactorraft.sql;

import org.jspecify.annotations.Nullable;

/** A call to the database has failed. A change may have taken effect all the same. */
public class DatabaseException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    DatabaseException(String message) {
        super(message);
    }

    DatabaseException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
