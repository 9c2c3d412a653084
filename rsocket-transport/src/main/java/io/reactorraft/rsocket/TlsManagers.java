package io.reactorraft.rsocket;

import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A member's keys and the authorities that it trusts, for programs that have keys and certificates in memory.
 * {@link TlsFiles} says what the certificate must name.
 *
 * @param keys our private key and certificate
 * @param authorities who may vouch for peers
 * @param protocols the versions of TLS that may be spoken; empty: 1.3 and 1.2
 * @param ciphers the cipher suites that may be used; empty: those that Java prefers
 */
public record TlsManagers(
        KeyManagerFactory keys, TrustManagerFactory authorities, List<String> protocols, List<String> ciphers) {

    public TlsManagers {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }

    /** With the usual protocols and cipher suites. */
    public TlsManagers(KeyManagerFactory keys, TrustManagerFactory authorities) {
        this(keys, authorities, List.of(), List.of());
    }
}
