package io.reactorraft.rsocket.internal.frames;

import io.netty.handler.codec.DecoderException;
import io.reactorraft.rsocket.internal.tls.TlsReasons;
import javax.net.ssl.SSLException;

/**
 * Signals that a connection has delivered data that no member would send. The connection is closed; other peers notice
 * nothing.
 *
 * <p>Carries no stack trace: it tells of the other side, and anybody who can connect may cause any number of them.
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

    /** Names an undecodable stream for what it is, and passes on every other error. */
    static Throwable orAsItIs(Throwable error) {
        if (error.getCause() instanceof SSLException || error instanceof SSLException) {
            return new HostilePeerException(Kind.TLS, "failed at TLS: " + TlsReasons.reason(error));
        }
        return error instanceof DecoderException
                ? new HostilePeerException(
                        Kind.FRAME, "sent an undecodable frame: %.120s".formatted(error.getMessage()))
                : error;
    }

    /** Each kind is counted and logged by itself. */
    public enum Kind {
        /** Not TLS, or no certificate that an authority of ours vouches for. */
        TLS,
        /** More connections than are allowed. */
        TOO_MANY_CONNECTIONS,
        /** No introduction, or none in time. */
        SETUP,
        /** A frame that is too long, unknown, or not of a kind that a member sends. */
        FRAME,
        /** A payload that cannot be decoded. */
        PAYLOAD,
        /** A message in another member's name, before the handshake, or of a kind that never travels. */
        MESSAGE,
        /** It reads nothing of what is sent to it. */
        NOT_READING
    }
}
