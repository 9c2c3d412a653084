package io.reactorraft.rsocket.internal.tls;

/** Explains a failed TLS handshake to the local operator. */
public final class TlsFailure {
    private TlsFailure() {}

    /** Describes the problem with the remote side, as far as the error reveals it. */
    public static String reason(Throwable error) {
        return TlsReasons.reason(error);
    }
}
