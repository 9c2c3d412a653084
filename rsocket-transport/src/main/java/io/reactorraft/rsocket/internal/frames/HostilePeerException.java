package io.reactorraft.rsocket.internal.frames;

import io.netty.handler.codec.DecoderException;
import io.reactorraft.rsocket.internal.tls.TlsReasons;
import javax.net.ssl.SSLException;

/**
 * Signals that a connection delivered data that no member would send. The connection is closed, and other peers are not affected.
 *
 * <p>The exception has no stack trace, because the fault is remote and any caller can trigger it repeatedly.
 */
public final class HostilePeerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    public HostilePeerException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** Converts TLS and decoder errors into this exception, and returns other errors unchanged. */
    static Throwable orAsItIs(Throwable error) {
        if (error.getCause() instanceof SSLException || error instanceof SSLException) {
            return new HostilePeerException(Kind.TLS, "failed at TLS: " + TlsReasons.reason(error));
        }
        return error instanceof DecoderException
                ? new HostilePeerException(
                        Kind.FRAME, "sent an undecodable frame: %.120s".formatted(error.getMessage()))
                : error;
    }

    /** The kinds of violation, which are counted and logged separately. */
    public enum Kind {
        /** The peer does not use TLS, or has no certificate from a trusted CA. */
        TLS,
        /** The connection limit is exceeded. */
        TOO_MANY_CONNECTIONS,
        /** The SETUP frame is invalid or late, or fails the first check of the certificate's names. */
        SETUP,
        /** A frame is too long, or has a type that members do not send. */
        FRAME,
        /** A payload cannot be decoded. */
        PAYLOAD,
        /** A message has the wrong sender or recipient, arrives before the handshake, or has a node-internal type. */
        MESSAGE,
        /** The peer does not read what is sent to it. */
        NOT_READING
    }
}
