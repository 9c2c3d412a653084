package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.store.KeyValueStore;
import io.reactorraft.spi.Metric;
import io.reactorraft.testkit.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Sleeping groups with default settings, real sockets, and a real member of release 0.6. */
@Tag("slow")
class SleepingGroupsTest {
    private static final String CLUSTER = "sleep";
    private static final String OF_SERVERS = "default";
    private static final String OF_HOSTS = "of-hosts";

    private final Released released = Released.named("0.6");
    private final List<RaftHost> hosts = new ArrayList<>();
    private final Set<String> asleep = ConcurrentHashMap.newKeySet();
    private final Set<String> haveSlept = ConcurrentHashMap.newKeySet();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(SOON);
    }

    @Test
    void aGroupSleepsOnceItsLastMemberIsUpgradedAndWakesForARollback() {
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                new MemberProcesses(directory, CLUSTER, ports.subList(0, 3), ports.subList(3, 6))) {
            members.start("n3", released.server());
            List<RaftNode<Long, Long>> ofHosts = new ArrayList<>();
            List<RaftNode<?, ?>> mixed = new ArrayList<>();
            for (String id : List.of("n1", "n2")) {
                RaftHost host = host(members, id);
                mixed.add(started(ofServers(host).leaderPriority(1)));
                ofHosts.add(started(host.group(OF_HOSTS, new Sum())
                        .members("n1=" + members.peerAddress("n1"), "n2=" + members.peerAddress("n2"))));
            }
            members.awaitReady("n3");
            members.json("n3", "PUT", "/v1/kv/a", "value");
            mixed.get(0).transferLeadership("n1").retryWhen(patiently()).block(SOON);

            awaitSleep(OF_HOSTS, "n1", "n2");
            RaftNode<Long, Long> sleeper = ofHosts.get(0);
            long term = sleeper.status().leadership().term();
            long takenNanos = sleeper.status().takenNanos();
            RealNodes.await("a newer status", () -> sleeper.status().takenNanos() != takenNanos);
            assertThat(sleeper.propose(1L).map(Applied::term).block(SOON)).isEqualTo(term);
            awaitSleep(OF_HOSTS, "n1", "n2");
            assertThat(haveSlept).noneMatch(node -> node.endsWith(OF_SERVERS));

            members.stop("n3");
            RaftHost upgraded = host(members, "n3");
            started(ofServers(upgraded));
            awaitSleep(OF_SERVERS, "n1", "n2", "n3");

            upgraded.stop().block(SOON);
            members.start("n3", released.server());
            members.awaitReady("n3");
            members.json("n3", "PUT", "/v1/kv/b", "value");
            assertThat(members.get("n3", "/v1/kv").path("entries").findValuesAsText("key"))
                    .containsExactly("a", "b");
            assertThat(asleep).noneMatch(node -> node.endsWith(OF_SERVERS));
        }
    }

    private void awaitSleep(String group, String... ids) {
        RealNodes.await(
                "that " + group + " sleeps",
                () -> List.of(ids).stream().allMatch(id -> asleep.contains(id + "/" + group)));
    }

    private RaftHost host(MemberProcesses members, String id) {
        RaftHost host = RaftHost.builder(id)
                .clusterId(CLUSTER)
                .dataDir(members.dataDir(id))
                .address(members.peerAddress(id))
                .members(members.initialCluster().split(",", -1))
                .metrics((metric, group, peer, value) -> {
                    if (metric == Metric.ASLEEP) {
                        note(id + "/" + group, value == 1);
                    }
                })
                .build();
        hosts.add(host);
        return host;
    }

    private void note(String node, boolean isAsleep) {
        if (isAsleep) {
            haveSlept.add(node);
            asleep.add(node);
        } else {
            asleep.remove(node);
        }
    }

    private RaftNodeBuilder<?, ?> ofServers(RaftHost host) {
        return ReleasedParts.add(released, host.group(OF_SERVERS, new KeyValueStore()));
    }

    private static <C, R> RaftNode<C, R> started(RaftNodeBuilder<C, R> builder) {
        RaftNode<C, R> node = builder.build();
        node.start().block(SOON);
        return node;
    }
}
