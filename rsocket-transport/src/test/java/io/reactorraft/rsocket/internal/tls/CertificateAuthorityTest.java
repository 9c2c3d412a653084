package io.reactorraft.rsocket.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateAuthorityTest {

    private static final Duration YEARS = Duration.ofDays(36_500);

    @TempDir
    private Path directory;

    private final Issued root;
    private final Issued issued;

    CertificateAuthorityTest() throws Exception {
        root = CertificateAuthority.create("Raft, \"of\" us", YEARS); // beyond 2050, where times are written otherwise
        issued = new CertificateAuthority(root.certificate(), root.key())
                .issue("n1", List.of("n1", "db.example.org", "10.0.0.1", "::1"), Duration.ofDays(1));
    }

    @Test
    void whatItIssuesIsValidAndNamesItsHosts() throws Exception {
        PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(root.certificate(), null)));
        trust.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(
                        CertificateFactory.getInstance("X.509").generateCertPath(List.of(issued.certificate())), trust);

        X509Certificate certificate = issued.certificate();
        CertificateNames names = CertificateNames.of(certificate);
        assertThat(names.commonNames()).containsExactly("n1");
        for (String host : List.of("db.example.org", "10.0.0.1", "::1")) {
            assertThat(names.coverHost(host)).as(host).isTrue();
        }
        assertThat(certificate.getBasicConstraints()).as("no authority").isEqualTo(-1);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(certificate.getNotAfter().toInstant())
                .isBetween(Instant.now(), Instant.now().plusSeconds(86_401));
        assertThat(root.certificate().getBasicConstraints()).isZero();
        assertThat(root.certificate().getNotAfter().toInstant()).isAfter("2050-01-01T00:00:00Z");
    }

    @Test
    void aCertificateIsValidForNoLongerThanRequested() throws Exception {
        X509Certificate certificate = new CertificateAuthority(root.certificate(), root.key())
                .issue("n1", List.of(), Duration.ofDays(825))
                .certificate();
        Duration valid = Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
        assertThat(valid.plusSeconds(1)).as("the last second counts").isEqualTo(Duration.ofDays(825));
    }

    /** Another program reads it more strictly than Java does. */
    @Test
    void opensslAcceptsAnIssuedCertificate() throws Exception {
        verify(root.certificatePem(), issued.certificatePem(), "-x509_strict");
    }

    /** Others make the id of their key in other ways, or none, and have other keys. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"rsa:2048, hash", "rsa:2048, none", "ec, 0102030405060708091011121314151617181920", "ec, hash"})
    void opensslAcceptsWhatAnAuthorityOfItsOwnIssues(String key, String id) throws Exception {
        Path config = Files.writeString(
                directory.resolve("ca.cnf"),
                "[req]\ndistinguished_name=dn\nprompt=no\nx509_extensions=v3\n[dn]\nCN=theirs\n"
                        + "[v3]\nbasicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign\nsubjectKeyIdentifier="
                        + id + "\n");
        List<String> make =
                new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes", "-days", "100", "-newkey", key));
        if (key.equals("ec")) {
            make.addAll(List.of("-pkeyopt", "ec_paramgen_curve:P-384"));
        }
        make.addAll(List.of("-config", config.toString(), "-keyout", "key.pem", "-out", "theirs.pem"));
        run(make);
        Credentials theirs = Credentials.read(directory.resolve("theirs.pem"), directory.resolve("key.pem"), null);

        Issued own = new CertificateAuthority(theirs.chain().get(0), theirs.key())
                .issue("n1", List.of("db.example.org"), Duration.ofDays(10));

        // The strict check demands an id.
        String strictly = id.equals("none") ? "-check_ss_sig" : "-x509_strict";
        verify(Files.readString(directory.resolve("theirs.pem")), own.certificatePem(), strictly);
    }

    @Test
    void whatIsNoAuthorityOrHasExpiredIsRefused() throws Exception {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new CertificateAuthority(issued.certificate(), issued.key()))
                .withMessageContaining("no authority");
        Issued old = CertificateAuthority.create("old", Duration.ofMinutes(30)); // it began an hour ago
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new CertificateAuthority(old.certificate(), old.key()))
                .withMessageContaining("has expired on");
    }

    private void verify(String authority, String certificate, String how) throws Exception {
        Files.writeString(directory.resolve("ca.pem"), authority);
        Files.writeString(directory.resolve("own.pem"), certificate);
        run(List.of(
                "openssl",
                "verify",
                how,
                "-purpose",
                "sslserver",
                "-verify_hostname",
                "db.example.org",
                "-CAfile",
                "ca.pem",
                "own.pem"));
    }

    private void run(List<String> command) throws Exception {
        Process openssl;
        try {
            openssl = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException none) {
            assumeTrue(false, "this machine has no openssl");
            return;
        }
        String said = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(openssl.waitFor()).as(said).isZero();
    }
}
