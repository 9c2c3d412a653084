package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.store.KeyValueStore;
import io.reactorraft.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Release 0.6 knows only the data id of a directory, so it must meet neither a group that has rejoined nor that group's log. */
@Tag("slow")
class RejoinAcrossReleasesTest {
    private static final String CLUSTER = "rejoin";
    private static final String OF_SERVERS = "default";

    private final Released released = Released.named("0.6");
    private final List<RaftHost> hosts = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(SOON);
    }

    @Test
    void votersOfTheReleaseThatStillCountOnTheOldDataAreRefusedUntilTheyAreUpgraded() {
        try (MemberProcesses members = members(3)) {
            List<String> older = List.of("n1", "n2");
            older.forEach(id -> members.start(id, released.server()));
            RaftHost host = host(members, "n3");
            RaftNode<?, ?> old = started(node(host));
            members.json("n1", "PUT", "/v1/kv/a", "value");
            old.ready()
                    .then(old.stop())
                    .then(host.delete(OF_SERVERS))
                    .then(host.rejoin(OF_SERVERS))
                    .block(SOON);
            // After a restart they cannot notice that the log of n3 is shorter than it was.
            older.forEach(members::stop);
            older.forEach(id -> members.start(id, released.server()));
            older.forEach(members::awaitReady);

            RaftNode<?, ?> refused = started(node(host)
                    .members(List.of())
                    .join(members.peerAddress("n1"))
                    .config(RaftConfig.defaults().withRequestTimeout(Duration.ofSeconds(1))));

            assertThatThrownBy(() -> refused.closed().block(SOON))
                    .hasMessageContainingAll("has rejoined group 'default'", "upgrade 'n1'");
            assertThat(refused.status().lastIndex()).isZero();
            members.await(
                    "n1 says why", () -> members.process("n1").everything().contains("upgrade 'n1'"));

            older.forEach(members::stop);
            RaftNode<?, ?> upgraded = started(node(host(members, "n1")));
            started(node(host(members, "n2")));
            upgraded.ready()
                    .then(upgraded.membership().replace("n3").retryWhen(patiently()))
                    .block(SOON);
            started(node(host)).ready().block(SOON);
        }
    }

    @Test
    void aRollbackWorksAfterADeletionAndIsRefusedAfterARejoin() {
        try (MemberProcesses members = members(1)) {
            members.start("n1", released.server());
            members.json("n1", "PUT", "/v1/kv/a", "value");
            members.stop("n1");
            RaftHost first = host(members, "n1");
            started(node(first)).ready().block(SOON);
            RaftNode<?, ?> shard = started(first.group("shard"));
            shard.ready()
                    .then(shard.stop())
                    .then(first.delete("shard"))
                    .then(first.stop())
                    .block(SOON);

            members.start("n1", released.server());
            assertThat(members.get("n1", "/v1/kv").path("entries").findValuesAsText("key"))
                    .containsExactly("a");
            members.stop("n1");

            RaftHost second = host(members, "n1");
            second.rejoin("shard").then(second.stop()).block(SOON);
            members.start("n1", released.server());
            assertThat(members.process("n1").awaitExit(SOON)).isNotZero();
            assertThat(members.process("n1").everything()).contains("has format 3, and this version knows 2 at most");
            assertThat(host(members, "n1").groups().block(SOON)).containsExactly(OF_SERVERS, "shard");
        }
    }

    private MemberProcesses members(int count) {
        List<Integer> ports = FreePorts.find(2 * count);
        return new MemberProcesses(directory, CLUSTER, ports.subList(0, count), ports.subList(count, 2 * count));
    }

    private RaftHost host(MemberProcesses members, String id) {
        RaftHost host = RaftHost.builder(id)
                .clusterId(CLUSTER)
                .dataDir(members.dataDir(id))
                .address(members.peerAddress(id))
                .members(members.initialCluster().split(",", -1))
                .build();
        hosts.add(host);
        return host;
    }

    private RaftNodeBuilder<?, ?> node(RaftHost host) {
        return ReleasedParts.add(released, host.group(OF_SERVERS, new KeyValueStore()));
    }

    private static RaftNode<?, ?> started(RaftNodeBuilder<?, ?> builder) {
        RaftNode<?, ?> node = builder.build();
        node.start().block(SOON);
        return node;
    }
}
