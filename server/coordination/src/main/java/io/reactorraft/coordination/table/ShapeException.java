package io.reactorraft.coordination.table;

import org.jspecify.annotations.Nullable;

/** This release would lose or misread stored data, because its classes differ from those that wrote the data. Nothing has changed. */
public final class ShapeException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    public ShapeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
