package io.reactorraft.spi;

import org.jspecify.annotations.Nullable;

/**
 * The cause of a {@link Transport.NotSentException} if the remote side actively refused the connection. A failure
 * without this cause reveals nothing about whether a process runs at the address.
 */
public final class DialRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    /** The kind of refusal. */
    public enum Kind {
        /** The remote machine reported that no process is listening on the port. */
        CONNECTION,
        /** A process is listening, but its TLS settings, certificate authority, cluster or protocol do not match. */
        HANDSHAKE
    }

    public DialRefusedException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
        this.kind = kind;
    }

    /** Returns whether the connection or the handshake was refused. */
    public Kind kind() {
        return kind;
    }
}
