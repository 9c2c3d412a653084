package io.reactorraft.coordination.table;

import org.jspecify.annotations.Nullable;

/**
 * This release would lose or misread stored data, because its classes differ from those that wrote the data. Nothing
 * has changed.
 *
 * <p>An older release keeps the unknown properties of a row that it rewrites. It cannot keep them, and the transaction
 * fails with this exception, if it changes a list element that has unknown properties. The same holds if it removes a
 * row that has unknown properties, and adds another row of the same class.
 */
public final class ShapeException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    public ShapeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
