package io.reactorraft.sql;

import org.jspecify.annotations.Nullable;

/** Signals that a database call failed. A write may nevertheless have taken effect. */
public class DatabaseException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    DatabaseException(String message) {
        super(message);
    }

    DatabaseException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
