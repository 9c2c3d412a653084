package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.SslContextBuilder;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.spi.SharedCertificate;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * TLS with one self-signed certificate that all members share, and that is the only one they trust. The stored form is the certificate in
 * DER, followed by its key in PKCS #8. Thread-safe.
 */
final class SharedTls implements SharedCertificate, TlsSource {

    /** Java does not check the dates of a certificate that is trusted itself, so neither its age nor a wrong clock locks a member out. */
    private static final Duration VALIDITY = Duration.ofDays(36_500);

    private volatile ByteString stored = ByteString.EMPTY;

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
    public void use(ByteString certificate) {
        stored = certificate;
    }

    boolean isInUse() {
        return !stored.isEmpty();
    }

    @Override
    public ByteString version() {
        return stored;
    }

    @Override
    public Contexts make() throws IOException {
        try (InputStream bytes = stored.newInput()) {
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes);
            PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(bytes.readAllBytes()));
            return contexts(
                    SslContextBuilder.forServer(key, certificate),
                    SslContextBuilder.forClient().keyManager(key, certificate),
                    builder -> builder.trustManager(certificate).protocols(PROTOCOLS));
        } catch (GeneralSecurityException unusable) {
            throw new IOException("cannot use " + this + ": " + unusable.getMessage(), unusable);
        }
    }

    @Override
    public String toString() {
        return "the certificate in the group's store";
    }
}
