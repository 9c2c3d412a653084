package io.reactorraft.server.cli.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateNames;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.Ran;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.options.SettingsFile;
import io.reactorraft.server.cli.serve.ServeOptions;
import io.reactorraft.server.cli.serve.ServeSettings;
import io.reactorraft.server.member.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertsCommandTest {

    @TempDir
    private Path directory;

    @Test
    void eachMemberCanStartWithWhatIsInItsFolder() throws IOException {
        Ran ran = run("n1=10.0.0.1", "n2=10.0.0.2:7005,db2.example.org", "n3=[fd00::3]", "--cluster-id", "it's ours");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).contains("n2: copy " + directory.resolve("certs/n2") + " to 10.0.0.2");
        ServerConfig config = config("n2");
        assertThat(config.id()).isEqualTo("n2");
        assertThat(config.clusterId()).isEqualTo("it's ours");
        assertThat(config.peerListen()).hasToString("10.0.0.2:7005");
        assertThat(config.httpListen()).hasToString("10.0.0.2:8005");
        assertThat(config.ports().rsocket()).hasToString("10.0.0.2:9005");
        assertThat(ran.out()).contains("Java clients: 10.0.0.1:9001,10.0.0.2:9005,[fd00::3]:9001");
        assertThat(config.initialCluster().stream().map(member -> member.id() + "=" + member.address()))
                .containsExactly("n1=10.0.0.1:7001", "n2=10.0.0.2:7005", "n3=[fd00::3]:7001");
        SecurityFiles security = config.ports().security();
        security.check();
        assertThat(security.peers()).isNotNull();
        assertThat(security.clients()).isNotNull();
        assertThat(security.tokens()).isEqualTo(directory.resolve("certs/n2/tokens"));
    }

    @Test
    void aFurtherNameMayHaveAWildcard() throws IOException, GeneralSecurityException {
        assertThat(run("n1=10.0.0.1,*.raft.example,fd00::1").code()).isZero();

        try (InputStream file = Files.newInputStream(
                Objects.requireNonNull(config("n1").ports().security().peers()).certificate())) {
            X509Certificate made =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
            assertThat(made.getSubjectAlternativeNames()).anyMatch(name -> name.contains("*.raft.example"));
        }
    }

    @Test
    void theHighestPortLeavesOneForTheJavaClient() {
        assertThat(run("n1=10.0.0.1:64535").code()).isZero();

        assertThat(config("n1").ports().rsocket()).hasToString("10.0.0.1:63535");
    }

    @Test
    void onlyTheOwnerMayReadTheFilesAndMembersDoNotKnowTheTokens() throws IOException {
        run("n1=10.0.0.1");

        try (Stream<Path> files = Files.walk(directory.resolve("certs"))) {
            for (Path each : files.toList()) {
                String rights = PosixFilePermissions.toString(Files.getPosixFilePermissions(each));
                assertThat(rights).as(each.toString()).endsWith("------");
            }
        }
        String token =
                Files.readString(directory.resolve("certs/client/admin.token")).strip();
        assertThat(token).hasSizeGreaterThan(40);
        assertThat(Files.readString(directory.resolve("certs/n1/tokens"))).doesNotContain(token);
    }

    @Test
    void furtherMembersAreCertifiedByTheSameAuthorityAndJoin() throws IOException {
        run("n1=10.0.0.1", "n2=10.0.0.2", "--cluster-id", "it's prod");
        String authority = Files.readString(directory.resolve("certs/ca/ca.pem"));
        String tokens = Files.readString(directory.resolve("certs/n1/tokens"));

        assertThat(run("n4=10.0.0.4").code()).isZero();

        assertThat(config("n4").join().seeds()).containsExactly("10.0.0.1:7001", "10.0.0.2:7001");
        assertThat(config("n4").initialCluster()).isEmpty();
        assertThat(config("n4").clusterId())
                .as("members of another cluster are refused")
                .isEqualTo("it's prod");
        assertThat(Files.readString(directory.resolve("certs/n4/ca.pem"))).isEqualTo(authority);
        assertThat(Files.readString(directory.resolve("certs/n4/tokens"))).isEqualTo(tokens);
    }

    @Test
    void aFurtherMemberCannotBeOfAnotherCluster() throws IOException {
        run("n1=10.0.0.1", "--cluster-id", "prod");
        Files.writeString(
                directory.resolve("certs/n1/server.yaml"), "request-timeout: 3s\n", StandardOpenOption.APPEND);

        Ran other = run("n4=10.0.0.4", "--cluster-id", "default");
        assertThat(other.code()).isEqualTo(2);
        assertThat(other.err())
                .contains("--cluster-id is 'default'", "are of 'prod'")
                .hasLineCount(1);
        assertThat(directory.resolve("certs/n4")).doesNotExist();

        assertThat(run("n4=10.0.0.4", "--cluster-id", "prod").code()).isZero();
        assertThat(config("n4").clusterId()).isEqualTo("prod");
    }

    @Test
    void nothingIsOverwrittenAndRenewalMakesCertificatesAlone() throws IOException {
        run("n1=10.0.0.1");
        String before = Files.readString(directory.resolve("certs/n1/cert.pem"));

        Ran again = run("n5=10.0.0.5", "n1=10.0.0.1");
        assertThat(again.code()).isEqualTo(1);
        assertThat(again.err())
                .contains(
                        directory.resolve("certs/n1") + " exists",
                        "raft-server certs --renew " + directory.resolve("certs") + " --out renewed n1=10.0.0.1:7001");
        assertThat(directory.resolve("certs/n5")).doesNotExist();
        assertThat(directory.resolve("certs/n1/cert.pem")).hasContent(before);

        Path certs = directory.resolve("certs");
        Path fresh = directory.resolve("fresh");
        Ran renewed = Ran.run(Map.of(), "certs", "n1=10.0.0.1", "--renew", certs.toString(), "--out", fresh.toString());
        assertThat(renewed.code()).as(renewed.err()).isZero();
        try (Stream<Path> files = Files.list(fresh.resolve("n1"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("cert.pem", "key.pem");
        }
        for (String file : List.of("cert.pem", "key.pem")) {
            Files.write(
                    certs.resolve("n1").resolve(file),
                    Files.readAllBytes(fresh.resolve("n1").resolve(file)));
        }
        config("n1").ports().security().check();
    }

    /** A renewal is the same command each year, from a shell's history or a timer. */
    @Test
    void theSameCommandRenewsAgainAndKeepsTheFormerFiles() throws IOException {
        run("n1=10.0.0.1,db1.example.org");
        Path own = directory.resolve("renewed/n1");
        String[] renewal = {
            "certs",
            "--renew",
            directory.resolve("certs").toString(),
            "--out",
            directory.resolve("renewed").toString(),
            "n1=10.0.0.1"
        };
        List<String> keys = new ArrayList<>();
        for (int year = 1; year <= 3; year++) {
            Ran ran = Ran.run(Map.of(), renewal);
            assertThat(ran.code()).as(ran.err()).isZero();
            assertThat(ran.out().contains("the former ones are in " + own.resolve("former-" + (year - 1))))
                    .isEqualTo(year > 1);
            Credentials.read(own.resolve("cert.pem"), own.resolve("key.pem"), null); // they belong together
            keys.add(Files.readString(own.resolve("key.pem")));
        }

        assertThat(keys).doesNotHaveDuplicates();
        for (int year = 1; year <= 2; year++) {
            Path former = own.resolve("former-" + year);
            assertThat(former.resolve("key.pem")).hasContent(keys.get(year - 1));
            Credentials.read(former.resolve("cert.pem"), former.resolve("key.pem"), null);
        }
        try (Stream<Path> files = Files.list(own)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("cert.pem", "key.pem", "former-1", "former-2");
        }
    }

    @Test
    void aRenewalInPlaceKeepsTheSettingsAndTheAuthority() throws IOException {
        run("n1=10.0.0.1");
        String authority = Files.readString(directory.resolve("certs/ca/key.pem"));
        String key = Files.readString(directory.resolve("certs/n1/key.pem"));
        String certs = directory.resolve("certs").toString();

        assertThat(run("--renew", certs, "n1=10.0.0.1").code()).isZero();
        assertThat(run("--renew", certs, "ca=10.0.0.1").err()).contains("no member can have the id 'ca'");

        config("n1").ports().security().check();
        assertThat(directory.resolve("certs/n1/former-1/key.pem")).hasContent(key);
        assertThat(directory.resolve("certs/ca/key.pem")).hasContent(authority);
    }

    @Test
    void whatAnInterruptedRunLeftIsNamed() throws IOException {
        run("n1=10.0.0.1");
        Files.delete(directory.resolve("certs/n1/server.yaml"));

        assertThat(run("n1=10.0.0.1").err()).contains("n1 has no server.yaml").contains("Remove it");
    }

    /** The page says to keep it away from the members' machines. */
    @Test
    void anAuthorityThatWasPutAwayIsAskedForAndNoneIsMadeInItsPlace() throws Exception {
        run("n1=10.0.0.1");
        Path certs = directory.resolve("certs");
        Files.move(certs.resolve("ca"), directory.resolve("safe"));

        Ran ran = run("n4=10.0.0.4");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("no authority in " + certs.resolve("ca"), "put back");
        assertThat(certs.resolve("ca")).doesNotExist();
        assertThat(certs.resolve("n4")).doesNotExist();

        Files.move(directory.resolve("safe"), certs.resolve("ca"));
        Files.writeString(
                certs.resolve("ca/ca.pem"),
                CertificateAuthority.create("another", Duration.ofDays(100)).certificatePem());
        assertThat(run("n4=10.0.0.4").err()).contains("is not the one in " + certs.resolve("client/ca.pem"));
    }

    @Test
    void anAuthorityThatEndsSoonOrHasEndedIsRefusedWithItsDate() throws Exception {
        run("n1=10.0.0.1");
        replaceAuthority(Duration.ofDays(20));
        assertThat(run("n4=10.0.0.4").err()).contains("the authority expires on 2", "--new-authority");
        assertThat(run("n4=10.0.0.4", "--days", "10").code()).isZero();

        replaceAuthority(Duration.ofDays(100));
        assertThat(run("n5=10.0.0.5").code()).isZero();
        Credentials shorter =
                Credentials.read(directory.resolve("certs/n5/cert.pem"), directory.resolve("certs/n5/key.pem"), null);
        assertThat(shorter.end())
                .as("no longer than the authority")
                .isBefore(Instant.now().plus(Duration.ofDays(100)));

        replaceAuthority(Duration.ofMinutes(30)); // it began an hour ago
        assertThat(run("n6=10.0.0.6").err()).contains("the authority in", "has expired on 2");
        assertThat(directory.resolve("certs/n6")).doesNotExist();
    }

    private void replaceAuthority(Duration valid) throws Exception {
        CertificateAuthority.Issued authority = CertificateAuthority.create("ours", valid);
        Files.writeString(directory.resolve("certs/ca/ca.pem"), authority.certificatePem());
        Files.writeString(directory.resolve("certs/client/ca.pem"), authority.certificatePem());
        Files.writeString(directory.resolve("certs/ca/key.pem"), authority.keyPem());
    }

    @Test
    void aRenewalCanMakeANewAuthorityToo() throws IOException {
        run("n1=10.0.0.1,db1.example.org");
        String old = Files.readString(directory.resolve("certs/ca/ca.pem"));
        String[] renewal = {
            "certs",
            "--renew",
            directory.resolve("certs").toString(),
            "--new-authority",
            "--out",
            directory.resolve("next").toString(),
            "n1=10.0.0.1"
        };

        assertThat(Ran.run(Map.of(), renewal).code()).isZero();

        Path next = directory.resolve("next");
        assertThat(Files.readString(next.resolve("ca/ca.pem"))).isNotEqualTo(old);
        Credentials own = Credentials.read(next.resolve("n1/cert.pem"), next.resolve("n1/key.pem"), null);
        X509Certificate certificate = own.chain().get(0);
        assertThatNoException()
                .isThrownBy(() -> certificate.verify(Credentials.authorities(next.resolve("ca/ca.pem"))
                        .get(0)
                        .getPublicKey()));
        assertThat(CertificateNames.of(certificate).coverHost("db1.example.org"))
                .isTrue();
        assertThat(Ran.run(Map.of(), renewal).err()).contains("nothing is overwritten");
        assertThat(run("n2=10.0.0.2", "--new-authority").err()).contains("goes with --renew");
    }

    @Test
    void anExpiredCertificateIsNamedByCheckConfig() throws Exception {
        run("n1=10.0.0.1");
        Credentials authority =
                Credentials.read(directory.resolve("certs/ca/ca.pem"), directory.resolve("certs/ca/key.pem"), null);
        CertificateAuthority.Issued expired = new CertificateAuthority(
                        authority.chain().get(0), authority.key())
                .issue("n1", List.of("10.0.0.1"), Duration.ofMinutes(30));
        Files.writeString(directory.resolve("certs/n1/cert.pem"), expired.certificatePem());
        Files.writeString(directory.resolve("certs/n1/key.pem"), expired.keyPem());

        String settings = directory.resolve("certs/n1/server.yaml").toString();
        Ran ran = Ran.run(Map.of(), "check-config", "--config", settings, "--data-dir", "data");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("CN=n1", "has expired on 2");
    }

    /** Else clients that ask for one of them would be refused after a renewal. */
    @Test
    void aRenewedCertificateKeepsItsNames() throws IOException {
        run("n1=10.0.0.1,db1.example.org,10.0.0.7");
        Path fresh = directory.resolve("fresh");
        String certs = directory.resolve("certs").toString();

        assertThat(Ran.run(Map.of(), "certs", "n1=10.0.0.1", "--renew", certs, "--out", fresh.toString())
                        .code())
                .isZero();

        CertificateNames names = CertificateNames.of(
                Credentials.authorities(fresh.resolve("n1/cert.pem")).get(0));
        assertThat(List.of("10.0.0.1", "db1.example.org", "10.0.0.7")).allMatch(names::coverHost);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "n1 | 'n1' is not ID=HOST[:PORT]",
                "n 1=a | 'n 1' is not 1 to 64",
                "n1=0.0.0.0 | nobody can connect to 0.0.0.0:7001",
                "n1=a:65000 | a port up to 64535",
                "n1=a/b | it has a '/'",
                "n1=a,b c | it has a space",
                "client=10.0.0.1 | no member can have the id 'client'",
                "n1=db..example | a name is missing before a dot",
                "n1=a123456789b123456789c123456789d123456789e123456789f123456789g123 | cannot stand in a certificate",
            })
    void whatIsWrongIsNamedAndNothingIsMade(String member, String named) {
        Ran ran = run(member);

        assertThat(ran.code()).isBetween(1, 2);
        assertThat(ran.err()).contains(named).hasLineCount(1);
        assertThat(directory.resolve("certs")).doesNotExist();
    }

    private ServerConfig config(String id) {
        ServeOptions options = new ServeOptions();
        Path file = directory.resolve("certs").resolve(id).resolve("server.yaml");
        picocli.CommandLine line = FlagValues.readBy(new picocli.CommandLine(options));
        SettingsFile settings = SettingsFile.read(file, LayeredDefaults.names(line.getCommandSpec()));
        line.setDefaultValueProvider(new LayeredDefaults(Map.of(), settings));
        line.parseArgs("--data-dir", directory.resolve("data").toString());
        return ServeSettings.check(options, ignored -> {});
    }

    private Ran run(String... arguments) {
        Stream<String> all = Stream.concat(
                Stream.of("certs", "--out", directory.resolve("certs").toString()), Stream.of(arguments));
        return Ran.run(Map.of(), all.toList());
    }
}
