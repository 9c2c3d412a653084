package io.reactorraft.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateExpiryTest {

    @TempDir
    private Path directory;

    @Test
    void anExpiringCertificateCausesAWarningOnceADayInItsLastMonth() throws Exception {
        SecurityFiles.ClientTls certificate = new TestAuthority(directory, "ours").issue("n1"); // for a day
        Map<String, Instant> told = new HashMap<>();
        CertificateExpiry expiry =
                new CertificateExpiry(new SecurityFiles(null, certificate, null, Set.of()), told::put);
        Instant now = Instant.now();

        assertThat(expiry.check(now.minus(Duration.ofDays(40)))).isFalse();
        assertThat(expiry.check(now)).isTrue();
        assertThat(expiry.check(now.plus(Duration.ofHours(23)))).isFalse();
        assertThat(expiry.check(now.plus(Duration.ofHours(25)))).isTrue();
        assertThat(told).containsOnlyKeys("http");
        assertThat(told.get("http")).isBetween(now, now.plus(Duration.ofHours(25)));
    }

    /** The certificate's own file need not have it. */
    @Test
    void theAuthorityThatMembersTrustCountsToo() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        SecurityFiles.ClientTls issued = authority.issue("n1", Duration.ofDays(90));
        TlsFiles peers = new TlsFiles(issued.certificate(), issued.key(), authority.file(), null);
        Map<String, Instant> told = new HashMap<>();
        Instant now = Instant.now();

        new CertificateExpiry(new SecurityFiles(peers, null, null, Set.of()), told::put).check(now);

        assertThat(told.get("peer")).isBetween(now, now.plus(Duration.ofHours(25)));
    }

    /** The old and the new one have one name, and stand in one file until all members have new certificates. */
    @Test
    void afterARenewalTheAuthorityThatIssuedTheCertificateCounts() throws Exception {
        TestAuthority files = new TestAuthority(directory, "files");
        Issued old = CertificateAuthority.create("ours", Duration.ofDays(2));
        Issued renewed = CertificateAuthority.create("ours", Duration.ofDays(50));
        Issued own = new CertificateAuthority(renewed.certificate(), renewed.key())
                .issue("n1", List.of(), Duration.ofDays(90));
        TlsFiles peers = new TlsFiles(
                files.write("n1.pem", own.certificatePem()),
                files.write("n1-key.pem", own.keyPem()),
                files.write("both.pem", renewed.certificatePem() + old.certificatePem()),
                null);
        Map<String, Instant> told = new HashMap<>();
        Instant now = Instant.now();

        new CertificateExpiry(new SecurityFiles(peers, null, null, Set.of()), told::put).check(now);

        assertThat(told.get("peer")).isAfter(now.plus(Duration.ofDays(40)));
    }

    @Test
    void theAuthorityOfACertificateCountsAndOthersInItsFileDoNot() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        SecurityFiles.ClientTls certificate = authority.issue("n1", Duration.ofDays(90));
        Path stranger = authority.expired("stranger").certificate();
        for (Path other : List.of(stranger, authority.file())) {
            Files.writeString(certificate.certificate(), Files.readString(other), StandardOpenOption.APPEND);
        }
        Map<String, Instant> told = new HashMap<>();
        Instant now = Instant.now();

        new CertificateExpiry(new SecurityFiles(null, certificate, null, Set.of()), told::put).check(now);

        assertThat(told.get("http")).isBetween(now, now.plus(Duration.ofHours(25)));
    }
}
