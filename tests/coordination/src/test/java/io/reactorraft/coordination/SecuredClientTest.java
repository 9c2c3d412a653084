package io.reactorraft.coordination;

import static io.reactorraft.coordination.Form.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.Change;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.rsocket.TlsManagers;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import io.reactorraft.server.access.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/** The client against one real server with TLS and tokens. */
@Isolated
@Tag("slow")
class SecuredClientTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final String WRITER = "writer-0123456789abcdef";
    private static final String READER = "reader-0123456789abcdef";
    private static final String OTHERS = WRITER + " write\n" + READER + " read\ncert:orders write\n";

    private static Path files;
    private static Issued root;
    private static Issued orders;
    private static Servers servers;

    private final List<RaftClient> clients = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
        files = directory;
        root = CertificateAuthority.create("test", DAY);
        CertificateAuthority authority = new CertificateAuthority(root.certificate(), root.key());
        Issued server = authority.issue("localhost", List.of(Servers.HOST), DAY);
        orders = authority.issue("orders", List.of("orders"), DAY);
        write("client.pem", orders.certificatePem());
        write("client-key.pem", orders.keyPem());
        SecurityFiles.ClientTls tls = new SecurityFiles.ClientTls(
                write("server.pem", server.certificatePem()),
                write("server-key.pem", server.keyPem()),
                null,
                write("ca.pem", root.certificatePem()));
        Path tokens = write("tokens", OTHERS + "before-0123456789abcdef write\n");
        servers = new Servers("secured", 1, new SecurityFiles(null, tls, tokens, Set.of()));
    }

    @AfterAll
    static void stop() {
        servers.stop("s1").block(PATIENCE);
    }

    @AfterEach
    void close() {
        Flux.fromIterable(clients).flatMap(RaftClient::close).blockLast(PATIENCE);
    }

    private static Path write(String name, String text) throws IOException {
        Path draft = Files.writeString(files.resolve(name + ".draft"), text);
        return Files.move(draft, files.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static RaftClientBuilder trusting() {
        return servers.client().trust(files.resolve("ca.pem"));
    }

    private RaftClient client(RaftClientBuilder builder) {
        clients.add(builder.build());
        return clients.get(clients.size() - 1);
    }

    private Mono<Long> put(RaftClientBuilder builder) {
        return client(builder).keys(Codec.utf8()).put("key", "value");
    }

    private static void assertRejected(Mono<?> request, String why) {
        assertThatThrownBy(() -> request.block(PATIENCE))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining(why);
    }

    @Test
    void aTokenOrACertificateLetsTheClientIn() {
        assertThat(put(trusting().token(() -> WRITER)).block(PATIENCE)).isPositive();
        assertThat(put(trusting().certificate(files.resolve("client.pem"), files.resolve("client-key.pem")))
                        .block(PATIENCE))
                .isPositive();
    }

    @Test
    void keysAndAuthoritiesMayComeFromMemory() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", root.certificate());
        store.setKeyEntry("own", orders.key(), new char[0], new Certificate[] {orders.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        TrustManagerFactory authorities = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        authorities.init(store);
        TlsManagers managers = new TlsManagers(keys, authorities);

        assertThat(put(servers.client().tls(() -> managers)).block(PATIENCE)).isPositive();
    }

    @Test
    void aRenewedCertificateCountsFromTheNextConnection() throws GeneralSecurityException, IOException {
        Issued stranger =
                new CertificateAuthority(root.certificate(), root.key()).issue("stranger", List.of("stranger"), DAY);
        RaftClient client = client(trusting()
                .certificate(write("own.pem", stranger.certificatePem()), write("own-key.pem", stranger.keyPem())));
        assertRejected(client.ready(), "certificate");

        write("own.pem", orders.certificatePem());
        write("own-key.pem", orders.keyPem());

        assertThat(client.keys(Codec.utf8()).put("key", "value").retry().block(PATIENCE))
                .isPositive();
    }

    @Test
    void eachRefusalNamesItsCause() {
        assertRejected(put(trusting()), "token");
        assertRejected(put(trusting().token(() -> "unknown")), "token");
        assertRejected(put(trusting().token(() -> READER)), "lacks a right");
        assertRejected(put(trusting().tokenFile(files.resolve("missing"))), "there is no token file");
        assertRejected(put(servers.client().tls()), "no authority that we trust");
        assertRejected(client(trusting()).coordination().lock("stock").hold(Mono.just(1)), "token");
    }

    /** Java would let the common name stand for the host. */
    @Test
    void aCertificateMustHaveTheHostAmongItsAlternativeNames() {
        assertRejected(
                put(RaftClient.builder("localhost:" + servers.port("s1")).trust(files.resolve("ca.pem"))),
                "its certificate is not for localhost");
    }

    @Test
    void aClientWithoutTlsSaysSo() {
        assertRejected(put(servers.client()), "the server speaks TLS, and the client has TLS switched off");
    }

    @Test
    void aProxyWithoutAServerIsNotTakenForTls() {
        DisposableServer proxy = TcpServer.create()
                .host(Servers.HOST)
                .doOnConnection(Connection::dispose)
                .bindNow();
        RaftClient client = client(RaftClient.builder(Servers.HOST + ":" + proxy.port()));
        client.leadership().subscribe();

        String failure = Flux.interval(Duration.ofMillis(10))
                .mapNotNull(tick -> client.status().lastFailure())
                .blockFirst(PATIENCE);

        proxy.disposeNow();
        assertThat(failure).isNotNull().doesNotContain("TLS");
    }

    @Test
    void aReadTokenIsAnObstacleUntilItIsReplaced() throws IOException {
        RaftClient client = client(trusting().tokenFile(write("mistaken", READER)));
        Mono<String> work = client.coordination().lock("mistaken").hold(Mono.just("done"));
        assertRejected(work, "lacks a right");
        assertThat(client.obstacle().orElseThrow()).contains("gets no session", "lacks a right");

        write("mistaken", WRITER + "\n");

        assertThat(work.retry().block(PATIENCE)).isEqualTo("done");
        assertThat(client.obstacle()).isEmpty();
    }

    @Test
    void subscribersMayWaitForTheClient() {
        RaftClient client = client(trusting().token(() -> WRITER));
        Keys<String> keys = client.keys(Codec.utf8());
        long from = keys.put("waits/1", "a").blockOptional(PATIENCE).orElseThrow();
        List<Mono<?>> signals = List.of(
                keys.get("waits/1"),
                keys.watch("waits/", from).next(),
                keys.range("waits/").next(),
                client.leadership().next(),
                client.coordination().map("waits", Codec.utf8()).put("a", "b"));

        Flux<Long> nested = Flux.fromIterable(signals)
                .flatMap(signal ->
                        signal.map(told -> keys.put("nested", "x").toFuture().join()));

        assertThat(nested.count().block(PATIENCE)).isEqualTo(signals.size());
    }

    @Test
    void aLockAndAWatchOutlastTheRenewalOfTheToken() throws IOException {
        RaftClient client = client(trusting().tokenFile(write("token", "before-0123456789abcdef\n")));
        Keys<String> keys = client.keys(Codec.utf8());
        long from = keys.revision().blockOptional(PATIENCE).orElseThrow() + 1;
        CompletableFuture<String> watched =
                keys.watch("renewed", from).map(Change::key).next().toFuture();
        Lock lock = client.coordination().lock("renewal").blocking();
        lock.lock();
        try {
            write("tokens", OTHERS + "after-0123456789abcdef write\n");
            write("token", "after-0123456789abcdef\n");
            Mono.defer(() -> client(trusting().token(() -> "before-0123456789abcdef"))
                            .ready())
                    .then(Mono.delay(Duration.ofMillis(200)))
                    .repeat()
                    .onErrorComplete(RaftException.Rejected.class) // the server has read its file
                    .blockLast(PATIENCE);

            keys.put("renewed", "x").block(PATIENCE);
        } finally {
            lock.unlock(); // throws if the lock was lost
        }
        assertThat(watched).succeedsWithin(PATIENCE).isEqualTo("renewed");
        assertThat(client.coordination().lock("renewal").holder().blockOptional(PATIENCE))
                .isEmpty();
    }
}
