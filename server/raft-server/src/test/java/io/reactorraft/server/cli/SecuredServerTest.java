package io.reactorraft.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.server.RaftServer;
import io.reactorraft.server.Tools;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import io.reactorraft.server.access.TestAuthority;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.member.FakeServers;
import io.reactorraft.server.member.Server;
import io.reactorraft.spi.internal.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands against a server with TLS and tokens: who gets in, who does not, and what each side is told. */
@Tag("campaign")
class SecuredServerTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    private static final String TOKENS = """
            a-token-that-only-reads read reader
            a-token-that-also-writes write writer
            a-token-that-may-do-all admin Ada
            cert:alice write Alice
            """;

    @TempDir
    private Path directory;

    private TestAuthority ours;
    private Server server;
    private HostPort http;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        ours = new TestAuthority(directory, "ours");
        start(ours.issue("n1", "127.0.0.1"));
    }

    private void start(ClientTls certificate) throws IOException {
        Path tokens = ours.write("tokens", TOKENS);
        server = FakeServers.whole(new SecurityFiles(null, certificate, tokens, Set.of()));
        http = requireNonNull(server.start().block(SOON)).http();
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    @ParameterizedTest
    @CsvSource({
        "a-token-that-only-reads, 0, 1, 1",
        "a-token-that-also-writes, 0, 0, 1",
        "a-token-that-may-do-all, 0, 0, 0",
        "a-token-that-is-unknown, 1, 1, 1"
    })
    void aTokenAllowsWhatItsRoleDoes(String token, int reading, int writing, int administering) throws IOException {
        String file = ours.write("token", token + "\n").toString();

        assertThat(run("status", "--token-file", file).code()).isEqualTo(reading);
        Ran put = run("put", "a", "1", "--token-file", file);
        assertThat(put.code()).as(put.err()).isEqualTo(writing);
        Ran set = run("settings", "history=10000", "--token-file", file);
        assertThat(set.code()).as(set.err()).isEqualTo(administering);

        assertThat(put.err() + set.err()).doesNotContain(token);
        assertThat(metrics()).doesNotContain("a-token").contains("reason=\"tls\"}", "reason=\"forbidden\"}");
    }

    @Test
    void aCertificateReplacesATokenIfItsNameHasALine() throws Exception {
        ClientTls alice = ours.issue("alice");
        ClientTls bob = ours.issue("bob");

        assertThat(run("put", "a", "1", with("--tls-cert", alice.certificate(), "--tls-key", alice.key()))
                        .code())
                .isZero();
        Ran stranger = run("put", "a", "1", with("--tls-cert", bob.certificate(), "--tls-key", bob.key()));
        assertThat(stranger.code()).isEqualTo(1);
        assertThat(stranger.err()).contains("(unauthenticated)").doesNotContain("bob");
        assertThat(refused("unauthenticated")).isEqualTo(1);
    }

    @Test
    void nobodyWithoutTlsOrWithABadCertificateGetsAsFarAsToAsk() throws Exception {
        // Of the same name: otherwise the client would notice that its certificate is of no use, and show none.
        TestAuthority theirs = new TestAuthority(Files.createDirectory(directory.resolve("theirs")), "ours");
        ClientTls foreign = theirs.issue("alice");
        ClientTls old = ours.expired("alice");

        for (ClientTls bad : List.of(foreign, old)) {
            Ran ran = run("put", "a", "1", with("--tls-cert", bad.certificate(), "--tls-key", bad.key()));
            assertThat(ran.code()).as(ran.err()).isEqualTo(1);
        }
        try (Socket plain = new Socket(http.host(), http.port())) {
            plain.getOutputStream().write("GET /livez HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(plain.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                    .doesNotContain("HTTP");
        }
        Ran plain = Ran.run(Map.of(), List.of("get", "a", "--endpoints", "http://" + http));
        assertThat(plain.code()).isNotZero();
        assertThat(plain.err()).contains("write https://");
        assertThat(refused("tls")).isGreaterThanOrEqualTo(4);
    }

    @Test
    void aCommandThatBeganWithoutTlsStillChecksTheCertificateOfAMember() {
        ClientOptions plain = new ClientOptions();
        plain.endpoints = "http://" + http;
        plain.timeout = SOON;
        Endpoints members = new Endpoints(plain);
        for (int tries = 0; tries < 30 && !members.silence().contains("no TLS"); tries++) { // each has two seconds
            assertThat(members.ask(URI.create("https://" + http), "/livez")).isNull();
        }
        assertThat(members.silence()).contains("no authority that we trust");
    }

    @Test
    void aShortCommandStartsNoLoggingForTls() throws IOException {
        Path token = ours.write("token", "a-token-that-only-reads");
        List<String> command = Java.quick().with("-Xlog:class+load").running(RaftServer.class, "members");
        command.addAll(List.of("--endpoints=https://" + http, "--timeout=60s"));
        command.addAll(List.of("--tls-ca=" + ours.file(), "--token-file=" + token));
        Tools.Result ran = Tools.run(command.toArray(String[]::new));
        assertThat(ran.code()).isZero();
        assertThat(ran.said()).contains(".CertificateNames ").doesNotContain(".LoggerContext ");
    }

    @Test
    void aCommandTrustsNoServerButThatOfItsHostAndAuthority() throws Exception {
        Ran unknown = Ran.run(Map.of(), List.of("put", "a", "1", "--endpoints", "https://" + http));
        assertThat(unknown.code()).isEqualTo(1);
        assertThat(unknown.err()).contains("no authority that we trust", "--tls-ca");

        stop();
        for (ClientTls wrong : List.of(ours.issue("127.0.0.1", "db.example.org"), ours.expired("n1", "127.0.0.1"))) {
            start(wrong);
            Ran refused = run("put", "a", "1");
            assertThat(refused.code()).as(refused.err()).isEqualTo(1);
            assertThat(refused.err()).contains("no TLS with https://" + http);
            stop();
        }
        start(ours.issue("n1", "127.0.0.1"));
    }

    @Test
    void whatIsReplacedCountsForNewConnectionsAndNoRequestFails() throws Exception {
        Path token = ours.write("token", "a-token-that-may-do-all");
        List<Ran> failed = new ArrayList<>();
        TestAuthority next = new TestAuthority(directory, "next");
        Path both = ours.write("both.pem", Files.readString(ours.file()) + Files.readString(next.file()));
        next.issue("n1", "127.0.0.1"); // over the files of the first one

        boolean renewed = false;
        for (long end = System.nanoTime() + SOON.toNanos(); !renewed && System.nanoTime() < end; ) {
            Ran ran = run("put", "a", "1", with("--token-file", token, "--tls-ca", both));
            if (ran.code() != 0) {
                failed.add(ran);
            }
            renewed = Ran.run(
                                    Map.of(),
                                    List.of(
                                            "put",
                                            "a",
                                            "1",
                                            "--endpoints",
                                            "https://" + http,
                                            "--token-file",
                                            token.toString(),
                                            "--tls-ca",
                                            next.file().toString()))
                            .code()
                    == 0;
        }
        assertThat(renewed).isTrue();
        assertThat(failed).isEmpty();

        ours.write("tokens", "nonsense\n");
        assertThat(run("put", "a", "1", with("--token-file", token, "--tls-ca", both))
                        .code())
                .as("a bad file is ignored")
                .isZero();
        ours.write("tokens", "another-token-for-today read\n");
        int code = 0;
        for (long end = System.nanoTime() + SOON.toNanos(); code == 0 && System.nanoTime() < end; ) {
            code = run("get", "a", with("--token-file", token, "--tls-ca", both))
                    .code();
        }
        assertThat(code).as("who left the file is out").isEqualTo(1);
    }

    @Test
    void duringATransitionClientsMayComeWithoutTlsOrTokens() throws Exception {
        stop();
        Path tokens = ours.write("tokens", TOKENS);
        server = FakeServers.whole(new SecurityFiles(
                null,
                ours.issue("n1", "127.0.0.1"),
                tokens,
                Set.of(SecurityFiles.Waiver.HTTP, SecurityFiles.Waiver.TOKENS)));
        http = requireNonNull(server.start().block(SOON)).http();

        assertThat(Ran.run(Map.of(), List.of("put", "a", "1", "--endpoints", "http://" + http))
                        .code())
                .isZero();
        assertThat(run("put", "a", "2").code()).isZero();
        String reader = ours.write("token", "a-token-that-only-reads").toString();
        assertThat(run("put", "a", "3", "--token-file", reader).code())
                .as("whoever shows a token has its role")
                .isEqualTo(1);
    }

    private static List<String> with(Object... flags) {
        return List.of(flags).stream().map(Object::toString).toList();
    }

    private Ran run(String first, String second, String third, List<String> flags) {
        List<String> all = new ArrayList<>(List.of(first, second, third));
        all.addAll(flags);
        return run(all.toArray(String[]::new));
    }

    private Ran run(String first, String second, List<String> flags) {
        List<String> all = new ArrayList<>(List.of(first, second));
        all.addAll(flags);
        return run(all.toArray(String[]::new));
    }

    private Ran run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!all.contains("--tls-ca")) {
            all.addAll(List.of("--tls-ca", ours.file().toString()));
        }
        all.addAll(List.of("--endpoints", "https://" + http));
        return Ran.run(Map.of(), all);
    }

    private double refused(String reason) throws IOException {
        return metrics()
                .lines()
                .filter(line -> line.startsWith("raft_refused_total")
                        && line.contains("port=\"http\"")
                        && line.contains("\"" + reason + "\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private String metrics() throws IOException {
        ClientOptions options = new ClientOptions();
        options.endpoints = "https://" + http;
        options.timeout = SOON;
        options.authorities = ours.file();
        options.tokenFile = ours.write("reader", "a-token-that-only-reads");
        return new String(
                new Endpoints(options).send(Endpoints.Request.get("/metrics")).body(), StandardCharsets.UTF_8);
    }
}
