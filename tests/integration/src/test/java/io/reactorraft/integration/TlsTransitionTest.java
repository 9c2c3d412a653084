package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the latest release that runs without TLS changes to TLS and tokens by the steps of the docs, under load. Each member is
 * upgraded in the restart that gives it its certificate, so members with and without TLS talk to each other.
 */
@FullCampaign
class TlsTransitionTest {

    private static final int SOME = 30;

    @TempDir
    Path directory;

    @Test
    void noWriteIsLostAndStrangersStayOutAfterwards() throws Exception {
        List<String> released = Released.latest().server();
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                new MemberProcesses(directory, "tls", ports.subList(0, 3), ports.subList(3, 6))) {
            members.ids().forEach(id -> members.start(id, released));
            members.ids().forEach(members::awaitReady);
            Path certificates = certificates(members);
            try (WritesOnce load = new WritesOnce(members)) {
                load.awaitMore(SOME);
                for (String id : members.ids()) {
                    restart(members, id, flags(certificates, id, "--transition"));
                    load.awaitMore(SOME);
                }
                members.secure(
                        trusting(certificates.resolve("client/ca.pem")),
                        Files.readString(certificates.resolve("client/admin.token"))
                                .strip());
                load.awaitMore(SOME);
                for (String id : members.ids()) {
                    restart(members, id, flags(certificates, id));
                    load.awaitMore(SOME);
                }
                load.stop();
                members.ids().forEach(load::assertAllOn);
                members.assertNoStateHasDiffered();
            }
            HttpRequest plain = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(3) + "/v1/kv/a"))
                    .build();
            assertThatThrownBy(() -> HttpClient.newHttpClient().send(plain, BodyHandlers.ofString()))
                    .isInstanceOf(IOException.class);
        }
    }

    private static void restart(MemberProcesses members, String id, List<String> flags) {
        members.stop(id);
        members.start(id, QuickStart.jar(), flags);
        members.awaitReady(id);
    }

    private Path certificates(MemberProcesses members) {
        Path folder = directory.resolve("certs");
        List<String> command = new ArrayList<>(List.of("certs", "--cluster-id", "tls", "--out", folder.toString()));
        command.addAll(List.of(members.initialCluster().split(",")));
        InThisJvm.run(command);
        return folder;
    }

    /** As the table of the docs has them. */
    private static List<String> flags(Path certificates, String id, String... more) {
        Path folder = certificates.resolve(id);
        String certificate = folder.resolve("cert.pem").toString();
        String key = folder.resolve("key.pem").toString();
        List<String> flags = new ArrayList<>(List.of("--peer-tls-cert", certificate, "--peer-tls-key", key));
        flags.addAll(List.of("--peer-tls-ca", folder.resolve("ca.pem").toString()));
        flags.addAll(List.of("--http-tls-cert", certificate, "--http-tls-key", key));
        flags.addAll(List.of("--http-tokens", folder.resolve("tokens").toString()));
        flags.addAll(List.of(more));
        return flags;
    }

    static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream file = Files.newInputStream(authority)) {
            authorities.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
