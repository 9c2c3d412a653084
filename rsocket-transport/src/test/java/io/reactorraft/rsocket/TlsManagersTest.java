package io.reactorraft.rsocket;

import io.reactorraft.rsocket.fixtures.TestCertificates;
import io.reactorraft.testkit.TransportNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TlsManagersTest {

    @TempDir
    private Path directory;

    private TestCertificates authority;

    @BeforeEach
    void makeAuthority() {
        authority = new TestCertificates(directory, "ours");
    }

    @Test
    void membersTalkAndARenewedCertificateIsUsedForNewConnections() throws Exception {
        AtomicReference<TlsManagers> ofA = new AtomicReference<>(managers(authority.issue("a", "somebody else")));
        TlsManagers ofB = managers(authority.issue("b", "b"));
        try (Cluster left = new Cluster(config(ofA));
                Cluster right = new Cluster(config(new AtomicReference<>(ofB)))) {
            TransportNode a = left.start("a");
            TransportNode b = right.start("b");
            a.peers(a, b);
            a.awaitUnreachable(b);

            ofA.set(managers(authority.issue("a", "a")));

            a.awaitWayTo(b);
        }
    }

    @Test
    void onlyTheProtocolsThatTheProgramWantsAreSpoken() throws Exception {
        TlsManagers own = managers(authority.issue("a", "a"));
        AtomicReference<TlsManagers> ofA = new AtomicReference<>(speaking("TLSv1.2", own));
        TlsManagers ofB = speaking("TLSv1.3", managers(authority.issue("b", "b")));
        try (Cluster left = new Cluster(config(ofA));
                Cluster right = new Cluster(config(new AtomicReference<>(ofB)))) {
            TransportNode a = left.start("a");
            TransportNode b = right.start("b");
            a.peers(a, b);
            a.awaitUnreachable(b);

            ofA.set(speaking("TLSv1.3", own));

            a.awaitWayTo(b);
        }
    }

    private static TlsManagers speaking(String protocol, TlsManagers managers) {
        return new TlsManagers(managers.keys(), managers.authorities(), List.of(protocol), List.of());
    }

    private static RSocketTransportConfig config(AtomicReference<TlsManagers> managers) {
        return Cluster.PATIENT
                .withRedialDelay(Duration.ofMillis(20), Duration.ofMillis(50))
                .withTlsManagers(managers::get);
    }

    private static TlsManagers managers(TlsFiles files) throws IOException, GeneralSecurityException {
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, null);
        own.setKeyEntry("own", key(files.key()), new char[0], new Certificate[] {certificate(files.certificate())});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, new char[0]);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", certificate(files.authorities()));
        TrustManagerFactory authorities = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        authorities.init(trusted);
        return new TlsManagers(keys, authorities);
    }

    private static Certificate certificate(Path pem) throws IOException, GeneralSecurityException {
        try (InputStream stream = Files.newInputStream(pem)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(stream);
        }
    }

    private static PrivateKey key(Path pem) throws IOException, GeneralSecurityException {
        String text = Files.readString(pem).replaceAll("-----[^-]+-----", "");
        byte[] der = Base64.getMimeDecoder().decode(text);
        return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der));
    }
}
