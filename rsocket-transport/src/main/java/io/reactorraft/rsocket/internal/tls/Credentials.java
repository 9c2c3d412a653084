package io.reactorraft.rsocket.internal.tls;

import io.reactorraft.rsocket.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A private key with its certificate chain, and the trusted certificate authorities (CAs), read from PEM files.
 *
 * @param key the local private key
 * @param chain the certificate of that key, followed by the other certificates in the same file
 * @param authorities the trusted CA certificates
 */
public record Credentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {

    /** Reads all files, and may block. Unrelated PEM blocks are ignored, so one file can hold both the key and the certificates. */
    public static Credentials read(TlsFiles files) throws IOException {
        List<X509Certificate> authorities = authorities(files.authorities());
        return read(files.certificate(), files.key(), files.keyPassword()).trusting(authorities);
    }

    /** Reads only the certificate and its key, so the result trusts no CA. May block. */
    public static Credentials read(Path certificateFile, Path keyFile, @Nullable Path keyPassword) throws IOException {
        List<X509Certificate> chain = PemFile.read(certificateFile).certificates();
        List<PrivateKey> keys = PemFile.read(keyFile).keys(keyPassword);
        for (X509Certificate certificate : chain) {
            for (PrivateKey key : keys) {
                if (PrivateKeys.arePair(key, certificate.getPublicKey())) {
                    return new Credentials(key, withFirst(certificate, chain), List.of());
                }
            }
        }
        throw new IOException("the private key in " + keyFile + " does not belong to the certificate in "
                + certificateFile + ", which is of " + chain.get(0).getSubjectX500Principal());
    }

    /** Reads the CA certificates in a file, and fails if there are none. May block. */
    public static List<X509Certificate> authorities(Path file) throws IOException {
        return PemFile.read(file).certificates();
    }

    /** Returns a copy that trusts the given CA certificates instead. */
    public Credentials trusting(List<X509Certificate> others) {
        return new Credentials(key, chain, List.copyOf(others));
    }

    /** Throws if the certificate is not valid yet, or if it or one of its issuers has expired. */
    public Credentials requireValid() throws IOException {
        Instant now = Instant.now();
        Instant begin = chain.get(0).getNotBefore().toInstant();
        if (end().isBefore(now)) {
            throw new IOException(this + ", or an authority above it, has expired on " + end());
        }
        if (begin.isAfter(now)) {
            throw new IOException(this + " is not valid before " + begin + ", and this machine's clock says " + now);
        }
        return this;
    }

    /**
     * Returns the earliest expiry time of the certificate and its chain of issuers. If a CA certificate was renewed, the one that expires
     * last is used. Certificates outside the chain of issuers are ignored.
     */
    public Instant end() {
        Set<X509Certificate> left = new LinkedHashSet<>(chain);
        left.addAll(authorities);
        X509Certificate last = chain.get(0);
        Instant end = last.getNotAfter().toInstant();
        while (left.remove(last)) {
            X509Certificate signed = last;
            X500Principal issuer = last.getIssuerX500Principal();
            if (issuer.equals(last.getSubjectX500Principal())) {
                return end;
            }
            X509Certificate next = left.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(issuer) && hasIssued(each, signed))
                    .max(Comparator.comparing(X509Certificate::getNotAfter))
                    .orElse(last);
            Instant ofNext = next.getNotAfter().toInstant();
            end = ofNext.isBefore(end) ? ofNext : end;
            last = next;
        }
        return end;
    }

    private static boolean hasIssued(X509Certificate authority, X509Certificate signed) {
        try {
            signed.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException ofAnother) {
            return false;
        }
    }

    /** Moves the leaf certificate to the front, as TLS requires. Some tools write the CA certificate before it. */
    private static List<X509Certificate> withFirst(X509Certificate own, List<X509Certificate> all) {
        return Stream.concat(Stream.of(own), all.stream()).distinct().toList();
    }

    /** Describes the credentials without revealing the private key. */
    @Override
    public String toString() {
        return "the certificate of " + chain.get(0).getSubjectX500Principal();
    }
}
