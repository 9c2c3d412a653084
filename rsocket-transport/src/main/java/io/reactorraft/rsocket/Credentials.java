package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.tls.PemFile;
import io.reactorraft.rsocket.internal.tls.PrivateKeys;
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
 * A private key with its certificate, and the authorities that are trusted, out of PEM files.
 *
 * @param key our private key
 * @param chain the certificate of that key, and then the others of its file
 * @param authorities whose certificates we trust
 */
public record Credentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {

    /** Reads all files; may block. Any of them may hold blocks that it is not asked for, as a combined file does. */
    public static Credentials read(TlsFiles files) throws IOException {
        List<X509Certificate> authorities = authorities(files.authorities());
        return read(files.certificate(), files.key(), files.keyPassword()).trusting(authorities);
    }

    /** Reads our own files alone, so that nobody is trusted; may block. */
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

    /** The certificates of a file of authorities, at least one; may block. */
    public static List<X509Certificate> authorities(Path file) throws IOException {
        return PemFile.read(file).certificates();
    }

    /** The same key and certificate, and these authorities. */
    public Credentials trusting(List<X509Certificate> others) {
        return new Credentials(key, chain, List.copyOf(others));
    }

    /** Refuses a certificate that nobody accepts now. */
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
     * When the certificate expires. Nobody accepts it any more once one of those that vouch for it has expired. Of an authority that was renewed, the newer
     * certificate counts. Others do not.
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
                return end; // nobody above vouches for it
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

    /** TLS wants our own certificate to come first; some tools write the authority's before it. */
    private static List<X509Certificate> withFirst(X509Certificate own, List<X509Certificate> all) {
        return Stream.concat(Stream.of(own), all.stream()).distinct().toList();
    }

    /** Without the key. */
    @Override
    public String toString() {
        return "the certificate of " + chain.get(0).getSubjectX500Principal();
    }
}
