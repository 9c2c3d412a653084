package io.reactorraft.rsocket;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files with which members authenticate each other. The files may be replaced while the transport runs. Open connections are kept,
 * and new connections use the new files.
 *
 * <p>A certificate must name the member's id or the host of its address. Wildcards are supported. Alternatively, all members
 * share one certificate, whatever its name.
 *
 * @param certificate this member's certificate, with its chain up to a certificate authority (CA)
 * @param key this member's private key, in PKCS #8, PKCS #1 (RSA) or SEC 1 (EC) format
 * @param authorities the CA certificates that are trusted to sign the certificates of peers
 * @param keyPassword a file whose first line is the key's password, or null if the key is not encrypted
 */
public record TlsFiles(
        Path certificate,
        Path key,
        Path authorities,
        @Nullable Path keyPassword) {

    /** Creates the settings for a key that is not encrypted. */
    public TlsFiles(Path certificate, Path key, Path authorities) {
        this(certificate, key, authorities, null);
    }
}
