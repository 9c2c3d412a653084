package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority;
import io.reactorraft.rsocket.internal.tls.CertificateAuthority.Issued;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A client against real servers, while the cluster changes or the application blocks threads. */
@Tag("campaign")
class ClientThroughChangesTest {
    private static final Duration VALID = Duration.ofDays(100);

    @TempDir
    private Path directory;

    @Test
    void aLockOutlastsASnapshotARenewedCertificateAndAFailover() throws Exception {
        FullSchedulers full = new FullSchedulers();
        try (full;
                ServersForClients servers = new ServersForClients(directory, 3)) {
            MemberProcesses members = servers.members();
            renew(members, "first-0123456789abcdef");
            for (String id : members.ids()) {
                members.start(
                        id,
                        ServerProcess.server(),
                        List.of(
                                "--rsocket-listen=" + servers.address(id),
                                "--http-tls-cert=" + file("cert"),
                                "--http-tls-key=" + file("key"),
                                "--http-tokens=" + file("tokens")));
            }
            members.ids().forEach(members::awaitReady);
            RaftClient client = servers.client(members.ids())
                    .trust(file("ca"))
                    .tokenFile(file("token"))
                    .build();
            try {
                long fence = take(client);
                members.ids().forEach(id -> members.json(id, "POST", "/v1/snapshot", ""));
                renew(members, "second-0123456789abcdef");
                members.ids().forEach(members::awaitReady);

                members.process(awaitServerOf(client, servers)).signal("KILL");

                assertThat(client.keys(Codec.utf8()).put("a", "1").block(SOON)).isPositive();
                assertThat(client.coordination().lock("stock").fence()).isEqualTo(fence);
                assertThat(client.coordination().lock("stock").holder().block(SOON))
                        .isEqualTo(client.id());
                client.coordination().lock("stock").blocking().unlock();
            } finally {
                client.close().block(SOON);
            }
        }
    }

    @Test
    void aClientGoesOnWithTheRestoredCluster() throws Exception {
        FullSchedulers full = new FullSchedulers();
        try (full;
                ServersForClients servers = new ServersForClients(directory, 1)) {
            MemberProcesses members = servers.members();
            servers.startAll(ServerProcess.server());
            RaftClient client = servers.client(members.ids()).build();
            Keys<String> keys = client.keys(Codec.utf8());
            CompletableFuture<Void> watch = keys.watch("", 1).then().toFuture();
            keys.put("tea", "saved").block(SOON);
            Files.copy(
                    members.send("n1", "GET", "/livez", "")
                            .uri()
                            .resolve("/v1/backup")
                            .toURL()
                            .openStream(),
                    file("backup"));
            keys.put("tea", "lost").block(SOON);
            long fence = take(client);
            client.coordination().lock("stock").blocking().unlock();
            members.stop("n1");
            try (ServerProcess restore =
                    restored("restore", "--from=" + file("backup"), "--initial-cluster=" + members.initialCluster())) {
                assertThat(restore.awaitExit(SOON)).as(restore.everything()).isZero();
            }

            ServerProcess next = restored(
                    "serve", "--http-listen=127.0.0.1:" + FreePorts.one(), "--rsocket-listen=" + servers.address("n1"));
            try (next) {
                assertThat(watch)
                        .failsWithin(SOON)
                        .withThrowableThat()
                        .withCauseInstanceOf(RevisionUnavailableException.class);
                assertThat(keys.get("tea").map(KeyValue::value).block(SOON)).isEqualTo("saved");
                assertThat(keys.put("tea", "new").block(SOON)).isPositive();
                assertThat(take(client)).isGreaterThan(fence);
                client.coordination().lock("stock").blocking().unlock();
                client.close().block(SOON);
            }
        }
    }

    @Test
    @FullCampaign
    void aClientGoesOnWithTheSurvivorOfALostMajority() throws Exception {
        try (ServersForClients servers = new ServersForClients(directory, 2)) {
            MemberProcesses members = servers.members();
            servers.startAll(ServerProcess.server());
            RaftClient client = servers.client(members.ids()).build();
            Keys<String> keys = client.keys(Codec.utf8());
            CompletableFuture<Void> watch = keys.watch("", 1).then().toFuture();
            keys.put("tea", "saved").block(SOON);
            members.awaitLeading("n2");
            members.process("n2").signal("KILL");
            members.await("no leader", () -> !client.status().available());
            long last = members.get("n1", "/v1/status").required("lastIndex").asLong();
            members.stop("n1");

            members.start(
                    "n1",
                    ServerProcess.server(),
                    List.of("--rsocket-listen=" + servers.address("n1"), "--force-new-cluster=n1@" + last));

            assertThat(watch)
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withCauseInstanceOf(RevisionUnavailableException.class);
            assertThat(keys.get("tea").map(KeyValue::value).block(SOON)).isEqualTo("saved");
            assertThat(client.coordination()
                            .lock("stock")
                            .hold(Mono.just("held"))
                            .block(SOON))
                    .isEqualTo("held");
            client.close().block(SOON);
        }
    }

    @Test
    @FullCampaign
    void subscribersThatBlockAllThreadsWithTheirOwnRequestsAreLetGo() {
        try (ServersForClients servers = new ServersForClients(directory, 1)) {
            servers.startAll(ServerProcess.server());
            RaftClient client = servers.client(servers.members().ids()).build();
            Keys<String> keys = client.keys(Codec.utf8());
            keys.put("tea", "saved").block(SOON);
            Mono<String> nested = keys.get("tea")
                    .mapNotNull(found -> keys.get("tea").map(KeyValue::value).block())
                    .onErrorReturn(RaftException.Overloaded.class, "refused");

            assertThat(Flux.range(0, 3_000)
                            .flatMap(each -> nested, 3_000)
                            .collectList()
                            .block(SOON))
                    .hasSize(3_000)
                    .contains("refused");
            assertThat(nested.block(SOON)).isEqualTo("saved");
            client.close().block(SOON);
        }
    }

    @Test
    @FullCampaign
    void aFullStoreIsAnObstacleUntilKeysAreDeleted() {
        try (ServersForClients servers = new ServersForClients(directory, 1)) {
            MemberProcesses members = servers.members();
            servers.startAll(ServerProcess.server());
            RaftClient client = servers.client(members.ids()).build();
            Keys<byte[]> keys = client.keys(Codec.bytes());
            keys.put("large", new byte[1 << 20]).block(SOON);

            members.json("n1", "PUT", "/v1/settings", "{\"quota\":\"1MiB\"}", "Content-Type", "application/json");
            members.await("the obstacle", () -> client.obstacle().orElse("").contains("is full"));

            keys.delete("large").block(SOON);
            members.await("the end of the obstacle", () -> client.obstacle().isEmpty());
            client.close().block(SOON);
        }
    }

    private ServerProcess restored(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--id=n1", "--cluster-id=restored", "--data-dir=" + file("restored")));
        return ServerProcess.start(file("logs"), words[0], all);
    }

    /** A server closes the connection when its token is withdrawn, so the client may be between two servers. */
    private static String awaitServerOf(RaftClient client, ServersForClients servers) {
        MemberProcesses members = servers.members();
        List<String> used = new ArrayList<>();
        members.await("a connection of the client", () -> {
            String address = client.status().server();
            members.ids().stream()
                    .filter(id -> servers.address(id).equals(address))
                    .forEach(used::add);
            return !used.isEmpty();
        });
        return used.get(0);
    }

    private static long take(RaftClient client) throws InterruptedException {
        FencedLock lock = client.coordination().lock("stock");
        assertThat(lock.blocking().tryLock(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return lock.fence();
    }

    /** Nothing from before is valid afterwards. */
    private void renew(MemberProcesses members, String token) throws Exception {
        Issued root = CertificateAuthority.create("test", VALID);
        Issued own =
                new CertificateAuthority(root.certificate(), root.key()).issue("server", List.of("127.0.0.1"), VALID);
        Files.writeString(file("ca"), root.certificatePem());
        Files.writeString(file("cert"), own.certificatePem());
        Files.writeString(file("key"), own.keyPem());
        Files.writeString(file("tokens"), token + " admin");
        Files.writeString(file("token"), token);
        members.secure(TlsTransitionTest.trusting(file("ca")), token);
    }

    private Path file(String name) {
        return directory.resolve(name);
    }
}
