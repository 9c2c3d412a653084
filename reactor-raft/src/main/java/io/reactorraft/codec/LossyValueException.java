package io.reactorraft.codec;

import org.jspecify.annotations.Nullable;

/** An {@link ExactCodec} refuses a value that would not come back exactly. The message names the path and a cure, and quotes no data. */
public final class LossyValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** Creates the exception. Unlike the message, the cause may quote data. */
    public LossyValueException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
