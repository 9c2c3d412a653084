package io.reactorraft.rsocket;

import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A member's keys and trusted certificate authorities, for applications that hold them in memory. See {@link TlsFiles} for the names that
 * the certificate must contain.
 *
 * @param keys this member's private key and certificate
 * @param authorities the certificate authorities that are trusted to sign the certificates of peers
 * @param protocols the enabled TLS versions, or empty for 1.3 and 1.2
 * @param ciphers the enabled cipher suites, or empty for the defaults
 */
public record TlsManagers(
        KeyManagerFactory keys, TrustManagerFactory authorities, List<String> protocols, List<String> ciphers) {

    public TlsManagers {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }

    /** Creates the settings with the default protocols and cipher suites. */
    public TlsManagers(KeyManagerFactory keys, TrustManagerFactory authorities) {
        this(keys, authorities, List.of(), List.of());
    }
}
