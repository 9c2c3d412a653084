package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.Change;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.Written;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** The Java client does with released servers what they can, names what needs an upgrade, and gains the rest without a restart. */
@Tag("campaign")
class ClientOfReleasedServersTest {
    private static final Job JOB = Job.of("poll", Schedule.fixedRate(Duration.ofMillis(500), Duration.ZERO));

    @TempDir
    Path directory;

    private final List<Firing> firings = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @MethodSource("io.reactorraft.integration.Released#mixed()")
    void whatTheReleaseOffersWorksAndTheRestBeginsWithTheLastUpgradedMember(Released released) throws Exception {
        try (ServersForClients servers = new ServersForClients(directory, 2)) {
            servers.startAll(released.server());
            RaftClient client = client(servers);
            try {
                useKeys(client);
                client.coordination()
                        .schedule(JOB, firing -> Mono.fromRunnable(() -> firings.add(firing)))
                        .subscribe();
                if (released.hasClient()) {
                    useTheRest(servers, client);
                } else {
                    needsUpgrade(client.keys(Codec.utf8()).range("").then(), "range");
                    needsUpgrade(lock(client), "locks");
                }
                upgrade(servers, client, released);
            } finally {
                client.close().block(SOON);
            }
        }
    }

    /** Two members have no leader while one restarts. The session outlasts that on a busy machine, too. */
    private static RaftClient client(ServersForClients servers) {
        return servers.client(servers.members().ids())
                .requestTimeout(SOON)
                .sessionTime(SOON)
                .build();
    }

    private static void useKeys(RaftClient client) {
        Keys<String> keys = client.keys(Codec.utf8());
        long revision = requireNonNull(keys.put("a", "1").block(SOON));
        assertThat(keys.get("a").block(SOON)).isEqualTo(new KeyValue<>("a", "1", revision));
        assertThat(keys.putIf("a", "2", Keys.ABSENT).block(SOON)).isEqualTo(new Written(false, revision));
        assertThat(keys.deleteIf("a", revision).block(SOON)).isEqualTo(new Written(true, revision + 1));
        assertThat(keys.watch("a", revision).take(2).collectList().block(SOON))
                .containsExactly(new Change<>("a", "1", revision), new Change<>("a", null, revision + 1));
        assertThat(client.leadership().filter(now -> now.leaderId() != null).blockFirst(SOON))
                .isNotNull();
    }

    private void upgrade(ServersForClients servers, RaftClient client, Released released) throws Exception {
        Keys<String> keys = client.keys(Codec.utf8());
        long before = requireNonNull(keys.put("a", "released").block(SOON));
        CompletableFuture<List<Change<String>>> watch =
                keys.watch("a", before).take(3).collectList().toFuture();

        restart(servers, "n1", QuickStart.jar());
        keys.put("a", "mixed").block(SOON);
        servers.members().awaitLeading("n1");
        if (released.hasClient()) {
            useTheRest(servers, client);
        } else {
            assertTheRestWaitsForTheLastMember(servers);
            // The waiting job has left nothing in the log that closes the way back.
            restart(servers, "n1", released.server());
            assertThat(servers.members().get("n1", "/v1/kv?prefix=a").path("entries"))
                    .hasSize(1);
            restart(servers, "n1", QuickStart.jar());
        }

        restart(servers, "n2", QuickStart.jar());
        keys.put("a", "upgraded").block(SOON);

        assertThat(watch.get(SOON.toSeconds(), TimeUnit.SECONDS))
                .containsExactly(
                        new Change<>("a", "released", before),
                        new Change<>("a", "mixed", before + 1),
                        new Change<>("a", "upgraded", before + 2));
        useTheRest(servers, client);
    }

    private void assertTheRestWaitsForTheLastMember(ServersForClients servers) {
        assertThat(servers.meter("n1", "raft_kv_writers{")).isZero();
        RaftClient ofTheUpgraded =
                servers.client(List.of("n1")).requestTimeout(SOON).build();
        try {
            assertThatThrownBy(() -> lock(ofTheUpgraded).block(SOON)).hasMessageContainingAll("earlier release", "n2");
            assertThatThrownBy(() -> ofTheUpgraded
                            .coordination()
                            .admin()
                            .runNow(JOB.id())
                            .block(SOON))
                    .hasMessageContainingAll("earlier release", "n2");
        } finally {
            ofTheUpgraded.close().block(SOON);
        }
        assertThat(firings).isEmpty();
    }

    /** Uses locks, ranges, jobs and numbered writes, and changes no key. */
    private void useTheRest(ServersForClients servers, RaftClient client) {
        MemberProcesses members = servers.members();
        Keys<String> keys = client.keys(Codec.utf8());
        int before = firings.size();
        members.await(
                "locks",
                () -> lock(client)
                        .hasElement()
                        .onErrorReturn(RaftException.Rejected.class, false)
                        .blockOptional(SOON)
                        .orElseThrow());
        assertThat(keys.range("").collectList().block(SOON))
                .isEqualTo(keys.get("a").flux().collectList().block(SOON));
        members.await("runs of the job", () -> firings.size() >= before + 3);
        assertThat(firings.stream().map(Firing::scheduledTime)).isSorted().doesNotHaveDuplicates();
        assertANewClientNumbersItsWrites(servers);
    }

    private static void assertANewClientNumbersItsWrites(ServersForClients servers) {
        servers.members().get("n1", "/v1/kv"); // after this read, n1 counts all earlier writers
        double before = servers.meter("n1", "raft_kv_writers{");
        RaftClient client = client(servers);
        try {
            servers.members().await("numbered writes", new Seldom(() -> {
                client.keys(Codec.utf8()).delete("none").block(SOON);
                return servers.meter("n1", "raft_kv_writers{") > before;
            }));
        } finally {
            client.close().block(SOON);
        }
    }

    private static void restart(ServersForClients servers, String id, List<String> server) {
        servers.members().stop(id);
        servers.start(id, server);
        servers.members().awaitReady(id);
    }

    private static Mono<Grant> lock(RaftClient client) {
        return client.coordination().lock("stock").hold(Mono::just);
    }

    private static void needsUpgrade(Mono<?> request, String what) {
        assertThatThrownBy(() -> request.block(SOON))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContainingAll(what, "upgrade");
    }
}
