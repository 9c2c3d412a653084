package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.spi.MemberCertificates;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * TLS with self-signed certificates, whose fingerprints the group's store lists. Credentials are a certificate in DER, followed by its key
 * in PKCS #8. Thread-safe.
 */
final class StoredTls implements MemberCertificates, TlsSource {
    /** Nobody checks the dates of these certificates, so neither their age nor a wrong clock locks a member out. */
    private static final Duration VALIDITY = Duration.ofDays(36_500);

    /** A certificate in DER begins with two bytes for its type, and two for its length. */
    private static final int HEAD_BYTES = 4;

    private volatile ByteString credentials = ByteString.EMPTY;
    private volatile Function<ByteString, Mono<Boolean>> isTrusted = _ -> Mono.just(false);

    @Override
    public Mono<ByteString> create() {
        return Mono.fromCallable(() -> {
                    CertificateAuthority.Issued made = CertificateAuthority.selfSigned("Reactor Raft member", VALIDITY);
                    return ByteString.copyFrom(made.certificate().getEncoded())
                            .concat(ByteString.copyFrom(made.key().getEncoded()));
                })
                .subscribeOn(RaftSchedulers.blocking());
    }

    @Override
    public ByteString fingerprint(ByteString credentials) {
        int length = credentials.asReadOnlyByteBuffer().getChar(2);
        return hash(credentials.substring(0, HEAD_BYTES + length).toByteArray());
    }

    private static ByteString hash(byte[] certificate) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(certificate));
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }

    @Override
    public void use(ByteString credentials, Function<ByteString, Mono<Boolean>> isTrusted) {
        this.isTrusted = isTrusted;
        this.credentials = credentials;
    }

    /** Emits whether the store lists this certificate, which is in DER. */
    Mono<Boolean> trusts(byte[] certificate) {
        return isTrusted.apply(hash(certificate));
    }

    boolean isInUse() {
        return !credentials.isEmpty();
    }

    @Override
    public ByteString version() {
        return credentials;
    }

    /** The handshake only proves that the peer has the key of its certificate. A {@link TrustGate} then judges that certificate. */
    @Override
    public Contexts make() throws IOException {
        try (InputStream bytes = credentials.newInput()) {
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes);
            PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(bytes.readAllBytes()));
            return contexts(
                    SslContextBuilder.forServer(key, certificate),
                    SslContextBuilder.forClient().keyManager(key, certificate),
                    builder -> builder.trustManager(InsecureTrustManagerFactory.INSTANCE)
                            .protocols(PROTOCOLS));
        } catch (GeneralSecurityException unusable) {
            throw new IOException("cannot use " + this + ": " + unusable.getMessage(), unusable);
        }
    }

    @Override
    public String toString() {
        return "a certificate that the group's store lists";
    }
}
