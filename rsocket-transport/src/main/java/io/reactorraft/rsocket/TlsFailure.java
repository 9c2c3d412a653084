package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.tls.TlsReasons;

/** Explains a failed TLS handshake to the operator of this side. */
public final class TlsFailure {
    private TlsFailure() {}

    /** What the other side did wrong, as far as the error tells. */
    public static String reason(Throwable error) {
        return TlsReasons.reason(error);
    }
}
