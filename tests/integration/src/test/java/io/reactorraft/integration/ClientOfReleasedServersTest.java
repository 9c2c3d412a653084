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
import io.reactorraft.coordination.Grant;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** The Java client does with released servers what they can, names what needs an upgrade, and gains the rest without a restart. */
@Tag("campaign")
@ExtendWith(FirstFailureStands.class)
class ClientOfReleasedServersTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"COMMIT_20B1E42", "COMMIT_DF2B4C16"})
    void keysAndWatchesWork(Released commit) {
        try (ServersForClients servers = new ServersForClients(directory, 1)) {
            servers.startAll(commit.server());
            RaftClient client = client(servers);
            try {
                useReleased(client);
            } finally {
                client.close().block(SOON);
            }
        }
    }

    @Test
    void theRestBeginsWithTheLastUpgradedMember() throws Exception {
        try (ServersForClients servers = new ServersForClients(directory, 2)) {
            servers.startAll(Released.COMMIT_5D91A31C.server());
            RaftClient client = client(servers);
            try {
                useReleased(client);
                upgrade(servers, client);
            } finally {
                client.close().block(SOON);
            }
        }
    }

    private static RaftClient client(ServersForClients servers) {
        return servers.client(servers.members().ids()).requestTimeout(SOON).build();
    }

    private static void useReleased(RaftClient client) {
        Keys<String> keys = client.keys(Codec.utf8());
        long revision = requireNonNull(keys.put("a", "1").block(SOON));
        assertThat(keys.get("a").block(SOON)).isEqualTo(new KeyValue<>("a", "1", revision));
        assertThat(keys.putIf("a", "2", Keys.ABSENT).block(SOON)).isEqualTo(new Written(false, revision));
        assertThat(keys.deleteIf("a", revision).block(SOON)).isEqualTo(new Written(true, revision + 1));
        assertThat(keys.watch("a", revision).take(2).collectList().block(SOON))
                .containsExactly(new Change<>("a", "1", revision), new Change<>("a", null, revision + 1));
        assertThat(client.leadership().filter(now -> now.leaderId() != null).blockFirst(SOON))
                .isNotNull();

        needsUpgrade(keys.range("").then(), "range");
        needsUpgrade(lock(client), "locks");
    }

    private static void upgrade(ServersForClients servers, RaftClient client) throws Exception {
        MemberProcesses members = servers.members();
        Keys<String> keys = client.keys(Codec.utf8());
        long before = requireNonNull(keys.put("a", "released").block(SOON));
        CompletableFuture<List<Change<String>>> watch =
                keys.watch("a", before).take(3).collectList().toFuture();

        restart(servers, "n1");
        keys.put("a", "mixed").block(SOON);
        assertThat(servers.meter("n1", "raft_kv_writers{")).isZero();
        RaftClient ofTheUpgraded =
                servers.client(List.of("n1")).requestTimeout(SOON).build();
        members.awaitLeading("n1");
        assertThatThrownBy(() -> lock(ofTheUpgraded).block(SOON)).hasMessageContainingAll("earlier release", "n2");
        ofTheUpgraded.close().block(SOON);

        restart(servers, "n2");
        members.await(
                "locks",
                () -> lock(client)
                        .hasElement()
                        .onErrorReturn(RaftException.Rejected.class, false)
                        .blockOptional(SOON)
                        .orElseThrow());
        keys.put("a", "upgraded").block(SOON);

        assertThat(watch.get(SOON.toSeconds(), TimeUnit.SECONDS))
                .containsExactly(
                        new Change<>("a", "released", before),
                        new Change<>("a", "mixed", before + 1),
                        new Change<>("a", "upgraded", before + 2));
        members.await("numbered writes", () -> {
            keys.put("b", "").block(SOON);
            return servers.meter("n1", "raft_kv_writers{") > 0;
        });
    }

    private static void restart(ServersForClients servers, String id) {
        servers.members().stop(id);
        servers.start(id, QuickStart.jar());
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
