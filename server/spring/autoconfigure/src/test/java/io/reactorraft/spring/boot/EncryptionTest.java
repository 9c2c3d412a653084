package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.harness.Java;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Flux;

/** Members that talk over an SSL bundle of their application. */
@Tag("slow")
class EncryptionTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private static Path keys;

    private final String members = "n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one();

    @BeforeAll
    static void makeKeysOnce(@TempDir Path folder) throws IOException, InterruptedException {
        keys = folder.resolve("keys.p12");
        makeKeys(keys, "dns:n1,dns:n2");
    }

    /** One key with a certificate for these names, which is its own authority. */
    static void makeKeys(Path keys, String names) throws IOException, InterruptedException {
        Process keytool = new ProcessBuilder(
                        Java.tool("keytool"),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        "peers",
                        "-dname",
                        "CN=peers",
                        "-ext",
                        "san=" + names,
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        "changeit",
                        "-keystore",
                        keys.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
    }

    private ApplicationContextRunner member(String id) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class, RaftTlsAutoConfiguration.class, RaftAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=" + id,
                        "reactor-raft.members=" + members,
                        "reactor-raft.data-dir=" + directory.resolve(id),
                        "reactor-raft.ssl.bundle=peers",
                        "spring.ssl.bundle.jks.peers.keystore.location=file:" + keys,
                        "spring.ssl.bundle.jks.peers.keystore.password=changeit",
                        "spring.ssl.bundle.jks.peers.truststore.location=file:" + keys,
                        "spring.ssl.bundle.jks.peers.truststore.password=changeit");
    }

    @Test
    void membersOfOneBundleElectALeader() {
        member("n1").run(one -> {
            assertThat(one).hasNotFailed();
            member("n2").run(other -> {
                assertThat(other).hasNotFailed();
                other.getBean(RaftNode.class).ready().block(SOON);
            });
        });
    }

    @Test
    void theCommandAndThePropertiesOfTheManualSecureAnExposedPort() throws IOException, InterruptedException {
        List<String> page = Files.readAllLines(Path.of("../../docs/embedding/encryption.md"));
        String command = page.stream()
                .filter(line -> line.startsWith("openssl "))
                .findFirst()
                .orElseThrow();
        assertThat(new ProcessBuilder(command.split(" ", -1))
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        String[] properties = page.stream()
                .filter(line -> line.startsWith("reactor-raft.ssl.") || line.startsWith("spring.ssl."))
                .map(line -> line.replace("/tls", directory.toString()))
                .toArray(String[]::new);

        exposed()
                .withPropertyValues(properties)
                .run(_ -> member("n2")
                        .withPropertyValues(properties)
                        .run(other -> other.getBean(RaftNode.class).ready().block(SOON)));
    }

    private ApplicationContextRunner exposed() {
        return member("n1")
                .withPropertyValues("reactor-raft.listen=0.0.0.0:" + members.replaceFirst("[^:]*:(\\d+).*", "$1"));
    }

    @Test
    void anExposedPortWithoutABundleNeedsConsent() {
        ApplicationContextRunner plain = exposed().withPropertyValues("reactor-raft.ssl.bundle=false");

        plain.run(context ->
                assertThat(context).getFailure().rootCause().hasMessageContaining("reactor-raft.insecure=true"));
        plain.withPropertyValues("reactor-raft.insecure=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Tag("campaign")
    @Test
    void aMemberWithoutEncryptionIsNotHeard() {
        member("n1")
                .run(one -> member("n2")
                        .withPropertyValues("reactor-raft.ssl.bundle=false")
                        .run(other -> {
                            assertThat(other).hasNotFailed().doesNotHaveBean("raftTransport");
                            RaftNode<?, ?> node = one.getBean(RaftNode.class);
                            Flux.interval(Duration.ofMillis(50))
                                    .filter(tick -> node.status().alarms().stream()
                                            .anyMatch(alarm -> alarm.message().contains("It waits for n2 (")))
                                    .blockFirst(SOON);
                            assertThat(node.status().leadership().leaderId()).isNull();
                        }));
    }

    @Test
    void aBeanWithTheSettingsOfConnectionsIsUsedWithoutABundle() {
        member("n1")
                .withPropertyValues("reactor-raft.ssl.bundle=false")
                .withBean(
                        RSocketTransportConfig.class,
                        () -> RSocketTransportConfig.defaults().withTls(new TlsFiles(keys, keys, keys)))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("keys.p12 is not a PEM file"));
    }

    /** However people write that the application has a node, its connections are encrypted. */
    @Test
    void theNodeAndItsEncryptionAreSwitchedTogether() {
        for (String on : List.of("true", "yes", "ON", "1")) {
            member("n1")
                    .withPropertyValues("reactor-raft.enabled=" + on)
                    .run(context ->
                            assertThat(context).hasSingleBean(RaftNode.class).hasSingleBean(RSocketTransport.class));
        }
        for (String off : List.of("false", "no", "Off", "0")) {
            member("n1")
                    .withPropertyValues("reactor-raft.enabled=" + off)
                    .run(context -> assertThat(context)
                            .hasNotFailed()
                            .doesNotHaveBean(RaftNode.class)
                            .doesNotHaveBean(RSocketTransport.class));
        }
    }

    @Test
    void theBundleSaysWhichProtocolsAreSpoken() {
        member("n1")
                .withPropertyValues("spring.ssl.bundle.jks.peers.options.enabled-protocols=TLSv1.3,TLSv7")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("TLSv7"));
    }

    /** Else everybody with a certificate of a public authority could join. */
    @Test
    void aBundleWithoutAuthoritiesIsRefused() {
        member("n1")
                .withPropertyValues(
                        "reactor-raft.ssl.bundle=own",
                        "spring.ssl.bundle.jks.own.keystore.location=file:" + keys,
                        "spring.ssl.bundle.jks.own.keystore.password=changeit")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("'own' does not say which authorities"));
    }

    /** Else the member would start and reach nobody. */
    @Test
    void aBundleWithoutAKeyIsRefused() {
        member("n1")
                .withPropertyValues(
                        "reactor-raft.ssl.bundle=known",
                        "spring.ssl.bundle.jks.known.truststore.location=file:" + keys,
                        "spring.ssl.bundle.jks.known.truststore.password=changeit")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("'known' has no private key"));
    }

    @Test
    void anUnknownBundleIsNamed() {
        member("n1")
                .withPropertyValues("reactor-raft.ssl.bundle=others")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("others"));
        member("n1")
                .withPropertyValues("reactor-raft.ssl.bundle=others", "reactor-raft.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
