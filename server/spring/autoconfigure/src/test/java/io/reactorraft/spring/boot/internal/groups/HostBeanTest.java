package io.reactorraft.spring.boot.internal.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spi.Metric;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.RaftHealth;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.spring.boot.internal.monitoring.HostEndpoint;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An application whose groups are all on its host. */
@Tag("slow")
class HostBeanTest {
    @TempDir
    Path directory;

    private RaftHost host;

    @BeforeEach
    void buildHost() {
        host = Hosts.alone(directory);
    }

    @AfterEach
    void stopHost() {
        host.stop().block(Soon.LIMIT);
    }

    @Configuration(proxyBeanMethods = false)
    static class GroupsAsBeans {
        @Bean
        Total total() {
            return new Total();
        }

        @Bean
        RaftNode<Long, Long> orders(RaftHost host, Total total) {
            return host.group("orders", total).build();
        }

        @Bean
        RaftNode<Void, Void> election(RaftHost host) {
            return host.group("election").build();
        }
    }

    @Test
    void groupsAsBeansStartAndStopWithTheApplication() {
        Hosts.application(host).withUserConfiguration(GroupsAsBeans.class).run(context -> {
            assertThat(context.getBeanNamesForType(RaftNode.class)).containsExactly("orders", "election");
            assertThat(Hosts.await(context, "UP").details()).isEqualTo(Map.of("groups", Map.of("UP", 2L)));
            assertThat(context.getBean(HostEndpoint.class).status().get("groups"))
                    .asInstanceOf(LIST)
                    .extracting("group")
                    .containsExactly("election", "orders");
        });
        assertThatIllegalStateException()
                .isThrownBy(() -> host.group("late").build())
                .withMessageContaining("was stopped");
    }

    @Test
    void aGroupIsRestoredByItsBuilderAndNotByTheProperty() {
        Path file = directory.resolve("orders.zip");
        RaftNode<Long, Long> orders = host.group("orders", new Total()).build();
        orders.start()
                .then(orders.ready())
                .then(orders.propose(5L))
                .then(orders.backup(file))
                .block(Soon.LIMIT);

        Hosts.application(host)
                .withPropertyValues("reactor-raft.backup.restore=" + file)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("reactor-raft.backup.restore", "only a RaftHost"));

        RaftNode<Long, Long> copy =
                host.group("copy", new Total()).restore(file).build();
        assertThat(copy.start()
                        .then(copy.ready())
                        .then(copy.propose(1L))
                        .map(Applied::result)
                        .block(Soon.LIMIT))
                .isEqualTo(6);
    }

    @Test
    void neitherAStateMachineBeanNorAnIdAsksForANode() {
        Hosts.application(host)
                .withBean(Total.class)
                .withPropertyValues("reactor-raft.id=h1")
                .run(context -> {
                    assertThat(context).doesNotHaveBean(RaftNode.class);
                    assertThat(RaftHealth.of(context).status()).isEqualTo("UP");
                });
    }

    @Test
    void aFailedGroupIsDownUntilItIsBuiltAgainOrDeleted() {
        RaftNode<Long, Long> first = host.group("first", new FailingStore()).build();
        RaftNode<Long, Long> second = host.group("second", new FailingStore()).build();
        RaftNode<Long, Long> healthy = host.group("healthy", new Total()).build();
        Hosts.application(host).run(context -> {
            fail(first);
            fail(second);
            healthy.ready().then(healthy.propose(1L)).block(Soon.LIMIT);
            RaftHealth health = Hosts.await(context, "DOWN");
            assertThat(health.details()).containsEntry("groups", Map.of("DOWN", 2L, "UP", 1L));
            assertThat(health.details().get("reason")).asString().contains("group 'first' is DOWN", "on purpose");
            assertThat(context.getBean(HostEndpoint.class).status()).asString().contains("failure=");

            host.group("first", new Total()).build().start().block(Soon.LIMIT);
            assertThat(RaftHealth.of(context).details().get("reason"))
                    .asString()
                    .contains("group 'second' is DOWN");
            host.delete("second").block(Soon.LIMIT);
            Hosts.await(context, "UP");
        });
    }

    private static void fail(RaftNode<Long, Long> node) {
        node.ready()
                .then(node.propose(1L))
                .then(node.snapshot())
                .onErrorComplete()
                .block(Soon.LIMIT);
        node.closed().onErrorComplete().block(Soon.LIMIT);
    }

    @Test
    void aGroupThatIsBuiltLaterCountsUntilItIsStopped() {
        Hosts.application(host).run(context -> {
            RaftNode<Void, Void> late = host.group("late").build();
            assertThat(RaftHealth.of(context).details())
                    .containsEntry(
                            "reason", "group 'late' is OUT_OF_SERVICE: the node was not started, or is still starting");
            late.start().block(Soon.LIMIT);
            assertThat(Hosts.await(context, "UP").details()).containsEntry("groups", Map.of("UP", 1L));

            late.stop().block(Soon.LIMIT);
            assertThat(RaftHealth.of(context)).isEqualTo(new RaftHealth("UP", Map.of("groups", Map.of())));
        });
    }

    @Test
    void oneGroupThatCannotStartLeavesTheOthersRunningAndIsNamedFirst() {
        RaftNode<Void, Void> old = host.group("z-deleted").build();
        old.start()
                .then(old.ready())
                .then(old.stop())
                .then(host.delete("z-deleted"))
                .block(Soon.LIMIT);
        host.group("z-deleted").build();
        host.group("healthy").build();
        Hosts.application(host).run(context -> {
            for (int i = 0; i < 1_000; i++) {
                host.group("unstarted-" + i).build();
            }
            RaftHealth health = RaftHealth.of(context);
            assertThat(health.status()).isEqualTo("DOWN");
            assertThat(health.details().get("groupsInTrouble"))
                    .asInstanceOf(LIST)
                    .hasSize(HostHealth.MAX_LINES)
                    .first()
                    .asString()
                    .startsWith("group 'z-deleted' is DOWN");
            assertThat(health.details().toString()).hasSizeLessThan(3_000);
        });
    }

    @Test
    void theStartFailsIfNoGroupCanStart() throws IOException {
        int port = FreePorts.one();
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            RaftHost second = RaftHost.builder("h2")
                    .members("h2=127.0.0.1:" + taken.getLocalPort())
                    .dataDir(directory.resolve("h2"))
                    .build();
            Hosts.application(second)
                    .withUserConfiguration(GroupsAsBeans.class)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .rootCause()
                            .hasMessageContainingAll("No group of the RaftHost could start", ":" + port));
        }
    }

    @Test
    void metersHaveTheirGroupAndGoWithIt() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        RaftNode<Void, Void> early = host.group("early").build();
        Hosts.application(host).withBean(MeterRegistry.class, () -> meters).run(context -> {
            for (String name : List.of("raft.has.leader", "raft.member.behind", "raft.no.room.for.copy")) {
                Soon.until(name, () -> meters.find(name).tag("group", "early").gauge() != null);
            }
            Soon.until("the log", () -> meters.find("raft.log.sync.duration").timer() != null);

            early.stop().then(host.delete("early")).block(Soon.LIMIT);
            assertThat(meters.getMeters())
                    .noneMatch(meter -> "early".equals(meter.getId().getTag("group")));
        });
    }

    @Test
    void aHostKeepsTheMetricsThatItHas() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        Set<Metric> seen = ConcurrentHashMap.newKeySet();
        host.useDefaultMetrics((metric, group, peer, value) -> seen.add(metric));
        host.group("a").build();
        Hosts.application(host).withBean(MeterRegistry.class, () -> meters).run(context -> {
            Soon.until("a measurement", () -> seen.contains(Metric.HAS_LEADER));
            assertThat(meters.getMeters()).isEmpty();
        });
    }

    static class Database implements DisposableBean {
        final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void destroy() {
            events.add("database closed");
        }
    }

    static class Router implements DisposableBean {
        private final RaftNode<Long, Long> shard;
        private final Database database;

        Router(RaftHost host, Database database) {
            this.shard = host.group("shard", new Total()).build();
            this.database = database;
            shard.closed().subscribe(ending -> database.events.add("node " + ending));
        }

        @Override
        public void destroy() {
            shard.ready().then(shard.propose(1L)).block(Soon.LIMIT);
            database.events.add("router wrote");
        }
    }

    @Test
    void theHostStopsAfterItsUsersAndBeforeWhatTheyInject() {
        Database database = new Database();
        Hosts.application(host)
                .withBean(Database.class, () -> database)
                .withUserConfiguration(Router.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(database.events).containsExactly("router wrote", "node STOPPED", "database closed");
    }

    static class Job {
        @LeaderOnly
        public void run() {}
    }

    @Test
    void leaderOnlyIsRefusedSinceItWouldRunEverywhere() {
        Hosts.application(host)
                .withBean("job", Job.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("bean 'job'", "@Primary"));
    }

    @Test
    void aDisabledStarterLeavesTheHostAlone() {
        RaftNode<Void, Void> node = host.group("a").build();
        Hosts.application(host)
                .withPropertyValues("reactor-raft.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("raftHealthIndicator"));
        node.start().then(node.ready()).block(Soon.LIMIT);
    }

    /** Its first commit after a command ends the node. */
    private static final class FailingStore implements DiskStateMachine<Long, Long> {
        private boolean hasApplied;

        @Override
        public Optional<ByteBuffer> open(Path folder) {
            return Optional.empty();
        }

        @Override
        public Long apply(Committed<Long> entry) {
            hasApplied = true;
            return 0L;
        }

        @Override
        public void commit(ByteBuffer note) throws IOException {
            if (hasApplied) {
                throw new IOException("on purpose");
            }
        }

        @Override
        public void close() {}

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.empty();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }
}
