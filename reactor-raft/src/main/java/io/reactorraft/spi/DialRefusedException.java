package io.reactorraft.spi;

import org.jspecify.annotations.Nullable;

/**
 * The cause of a {@link Transport.NotSentException} if the other side has refused the call. A request that fails without this cause says
 * nothing of who runs at the address.
 */
public final class DialRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    /** The kind of refusal. */
    public enum Kind {
        /** The host has answered that nobody listens at the port. */
        CONNECTION,
        /** Somebody listens, and the two sides differ in TLS, authority, cluster or protocol. */
        HANDSHAKE
    }

    public DialRefusedException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
        this.kind = kind;
    }

    /** What was refused. */
    public Kind kind() {
        return kind;
    }
}
