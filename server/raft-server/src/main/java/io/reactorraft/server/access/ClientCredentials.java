package io.reactorraft.server.access;

import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The credentials with which a client identifies itself. A token beats a certificate.
 *
 * @param token null: none
 * @param certificate the common name of its certificate, which an authority of ours has issued; null: none
 * @param from its address, for the log
 */
public record ClientCredentials(
        @Nullable String token,
        @Nullable String certificate,
        @Nullable SocketAddress from) {

    /** Without the token. */
    @Override
    public String toString() {
        return String.valueOf(from);
    }
}
