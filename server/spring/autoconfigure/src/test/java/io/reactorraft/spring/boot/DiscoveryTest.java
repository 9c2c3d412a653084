package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.GroupBegan;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.monitoring.EndpointAccess;
import io.reactorraft.spring.boot.internal.monitoring.RaftEndpoint;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Whole applications in one process, which a bean lists. */
@Tag("slow")
class DiscoveryTest {
    private final Set<String> listed = ConcurrentHashMap.newKeySet();
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();
    private final List<String> properties = new ArrayList<>();
    private Consumer<GenericApplicationContext> beans = context -> {};

    @TempDir
    Path directory;

    @ImportAutoConfiguration({
        SslAutoConfiguration.class,
        RaftTlsAutoConfiguration.class,
        RaftMetricsAutoConfiguration.class,
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class
    })
    static class Application {}

    static class Job {
        @LeaderOnly
        Mono<String> run(Mono<String> work) {
            return work;
        }
    }

    /** Hears of the groups, and holds a shutdown up where a slow bean would. */
    static class Witness implements DisposableBean {
        private final List<GroupBegan> groups = new CopyOnWriteArrayList<>();
        private volatile CountDownLatch mayEnd = new CountDownLatch(0);

        @EventListener
        void began(GroupBegan group) {
            groups.add(group);
        }

        @Override
        public void destroy() throws InterruptedException {
            mayEnd.await();
        }
    }

    private record Pod(
            ConfigurableApplicationContext context,
            RaftNode<Long, Long> node,
            Coordination raft,
            Job job,
            Witness witness) {
        HealthReport health() {
            return context.getBean(NodeRunner.class).health();
        }

        List<Member> voters() {
            return node.membership().members().stream()
                    .filter(member -> !member.learner())
                    .toList();
        }

        double bootstraps(String origin) {
            return context.getBean(MeterRegistry.class)
                    .get("raft.bootstraps." + origin)
                    .counter()
                    .count();
        }
    }

    @AfterEach
    void stop() {
        started.stream()
                .filter(ConfigurableApplicationContext::isRunning)
                .forEach(ConfigurableApplicationContext::close);
    }

    @SuppressWarnings("unchecked")
    private Pod start(String address) {
        listed.add(address);
        Discovery discovery = new Discovery() {
            @Override
            public Mono<Set<String>> addresses() {
                return Mono.fromSupplier(() -> Set.copyOf(listed));
            }

            @Override
            public List<String> serviceNames() {
                return List.of("orders-raft");
            }
        };
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(properties.toArray(String[]::new))
                .properties(
                        "spring.main.banner-mode=off",
                        "reactor-raft.address=" + address,
                        "reactor-raft.discovery.settle=1s",
                        "reactor-raft.discovery.state-may-be-lost=true")
                .initializers((GenericApplicationContext made) -> {
                    made.registerBean(Discovery.class, () -> discovery);
                    made.registerBean(SimpleMeterRegistry.class, () -> new SimpleMeterRegistry());
                    List.of(Total.class, Job.class, Witness.class).forEach(type -> made.registerBean(type));
                    beans.accept(made);
                })
                .run();
        started.add(context);
        return new Pod(
                context,
                context.getBean(RaftNode.class),
                context.getBean(Coordination.class),
                context.getBean(Job.class),
                context.getBean(Witness.class));
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.one();
    }

    /** One group serves all checks, since each instance takes a second. */
    @Test
    void instancesWithOneCertificateBootstrapJoinAndLeaveInOrder() throws Exception {
        shareOneCertificate();
        properties.add("spring.application.name=orders");
        Pod first = bootstrapWithoutASilentAddress();
        first.node.propose(5L).block(Soon.LIMIT);

        properties.add("spring.application.name=billing");
        Pod second = start(freeAddress());
        assertThat(second.context.getBean(Total.class).value())
                .as("the state of an instance that is ready")
                .isEqualTo(5);
        properties.addAll(List.of("spring.application.name=worker", "reactor-raft.cluster-id=orders-raft"));
        Pod third = start(freeAddress());
        Soon.until(
                "an alarm names the applications that have no cluster id",
                () -> String.valueOf(third.health().details().get("alarms")).contains("[billing, orders]"));
        Soon.until("three voters", () -> third.voters().size() == 3 && !third.witness.groups.isEmpty());
        assertThat(third.witness.groups).singleElement().matches(group -> !group.byThisInstance());

        List<Pod> pods = new ArrayList<>(List.of(first, second, third));
        Soon.until(
                "a leader",
                () -> pods.stream()
                        .anyMatch(pod -> pod.node.status().leadership().leading()));
        Pod leader = pods.stream()
                .filter(pod -> pod.node.status().leadership().leading())
                .findFirst()
                .orElseThrow();
        pods.remove(leader);
        stopsInOrder(leader, pods.get(0));
    }

    @Test
    void anInstanceThatIsRefusedOutlastsItsStartTimeoutUnreadyAndSaysWhy() throws Exception {
        InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);
        beans = context -> context.registerBean(
                RaftNodeBuilderCustomizer.class, () -> builder -> builder.transports(network::transport));
        String address = network.freeAddress();
        Pod old = start(address);
        CompletableFuture<NodeRunner> runner = new CompletableFuture<>();
        beans = beans.andThen(context -> context.addApplicationListener(event -> {
            if (event instanceof ApplicationStartedEvent) {
                runner.complete(context.getBean(NodeRunner.class));
            }
        }));
        properties.addAll(List.of("reactor-raft.cluster-id=other", "reactor-raft.start-timeout=3s"));

        CompletableFuture<Pod> ready =
                CompletableFuture.supplyAsync(() -> start(network.freeAddress()), task -> new Thread(task).start());

        try {
            assertThat(runner).succeedsWithin(Soon.LIMIT);
            runner.join().firstGroup().over().block(Soon.LIMIT); // the start-timeout has passed
            Soon.until(
                    "the cause",
                    () -> String.valueOf(runner.join().health().details().get("reason"))
                            .contains("not ready while a handshake is refused"));
            assertThat(runner.join().health().status()).isEqualTo(HealthReport.Status.OUT_OF_SERVICE);
            assertThat(ready).isNotDone();
        } finally {
            old.context.close();
            listed.remove(address);
        }
        assertThat(ready).succeedsWithin(Soon.LIMIT);
    }

    private Pod bootstrapWithoutASilentAddress() throws Exception {
        String silent = freeAddress();
        listed.add(silent);
        properties.add("reactor-raft.discovery.first-rollout=true");
        Pod first = start(freeAddress()); // is ready without a group, or the first rollout would hang
        Soon.until(
                "health names the address, and what to do",
                () -> String.valueOf(first.health().details().get("reason"))
                        .contains("POST /actuator/raft/bootstrap-without/" + silent));
        assertThat(first.health().status()).isEqualTo(HealthReport.Status.WAITING);

        assertThat(first.health().details().get("reason")).asString().startsWith("this instance has no group");

        RaftEndpoint endpoint = new RaftEndpoint(
                first.node,
                null,
                new EndpointAccess("raft", EndpointAccess.Level.UNRESTRICTED),
                new BackupProperties(null, null));
        assertThat(endpoint.act("bootstrap-without", "127.0.0.1:1", null).getStatus())
                .isEqualTo(422);
        assertThat(endpoint.act("bootstrap-without", silent, null).getStatus()).isEqualTo(200);
        Soon.until(
                "a group",
                () -> !first.witness.groups.isEmpty() && first.health().status() == HealthReport.Status.UP);
        listed.remove(silent);

        assertThat(first.witness.groups)
                .singleElement()
                .matches(group -> group.byThisInstance() && group.origin() == GroupBegan.Origin.EMPTY);
        assertThat((Map<?, ?>) endpoint.status().get("discovery")).asString().contains("state=empty");
        Soon.until("the meter", () -> first.bootstraps("empty") == 1);
        assertThat(endpoint.act("remove", first.node.id(), null).getStatus()).isEqualTo(422);
        return first;
    }

    private static void stopsInOrder(Pod leader, Pod other) throws Exception {
        String id = leader.node.id();
        AtomicBoolean holds = new AtomicBoolean();
        leader.raft
                .lock("stock")
                .hold(Mono.never().doOnSubscribe(begun -> holds.set(true)).doFinally(end -> holds.set(false)))
                .onErrorComplete()
                .subscribe();
        Soon.until("the lock", holds::get);
        Sinks.One<String> work = Sinks.one();
        CompletableFuture<String> run = leader.job.run(work.asMono()).toFuture();
        CountDownLatch mayEnd = new CountDownLatch(1);
        leader.witness.mayEnd = mayEnd;

        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(leader.context::close, task -> new Thread(task).start());
        try {
            Soon.until(
                    "no new calls",
                    () -> leader.job
                                    .run(Mono.just("new"))
                                    .onErrorComplete(RaftException.NotLeader.class)
                                    .block(Soon.LIMIT)
                            == null);
            other.node.propose(1L).block(Soon.LIMIT);
            assertThat(leader.node.status().leadership().leading())
                    .as("while its job runs")
                    .isTrue();
            work.tryEmitValue("done");
            assertThat(run).succeedsWithin(Soon.LIMIT).isEqualTo("done");

            Soon.until(
                    "the vote is gone",
                    () -> other.voters().stream().noneMatch(voter -> voter.id().equals(id)));
            assertThat(leader.node.propose(1L).block(Soon.LIMIT))
                    .as("a request under way")
                    .isNotNull();
            assertThat(holds).as("its lock").isTrue();
        } finally {
            mayEnd.countDown();
        }
        assertThat(closed).succeedsWithin(Soon.LIMIT);
        Soon.until("it is removed", () -> other.node.membership().members().size() == 2);
        assertThat(other.raft.lock("stock").hold(Mono.just(7)).block(Soon.LIMIT))
                .isEqualTo(7);
    }

    private void shareOneCertificate() throws Exception {
        Path keys = directory.resolve("keys.p12");
        EncryptionTest.makeKeys(keys, "dns:orders-raft");
        properties.add("reactor-raft.ssl.bundle=peers");
        for (String store : List.of("keystore", "truststore")) {
            properties.add("spring.ssl.bundle.jks.peers." + store + ".location=file:" + keys);
            properties.add("spring.ssl.bundle.jks.peers." + store + ".password=changeit");
        }
    }

    /** Takes the ten seconds for which a member waits before it gives its group up, so only a campaign of full length has it. */
    @FullCampaign
    @Test
    void beansAndJobsGoOnInTheGroupThatFollowsALostMajority() throws Exception {
        InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);
        beans = context -> context.registerBean(
                RaftNodeBuilderCustomizer.class, () -> builder -> builder.transports(network::transport));
        String lost = network.freeAddress();
        Pod voter = start(lost);
        voter.node.ready().block(Soon.LIMIT);
        voter.raft.map("limits", Codec.int64()).put("orders", 7L).block(Soon.LIMIT);
        long fence = Objects.requireNonNull(
                voter.raft.lock("stock").hold(grant -> Mono.just(grant.fence())).block(Soon.LIMIT));
        Pod survivor = start(network.freeAddress());
        long term = survivor.node.status().leadership().term();

        network.cut(voter.node.id(), survivor.node.id());
        voter.context.close();
        listed.remove(lost);

        Soon.until(
                "the job runs",
                () -> survivor.job
                                .run(Mono.just("ran"))
                                .onErrorComplete(RaftException.NotLeader.class)
                                .block(Soon.LIMIT)
                        != null);
        Soon.until("the event", () -> survivor.witness.groups.size() == 2);
        assertThat(survivor.witness.groups.get(1).origin()).isEqualTo(GroupBegan.Origin.SURVIVOR);
        Soon.until("the meter", () -> survivor.bootstraps("from.survivor") == 1);
        assertThat(survivor.node.status().leadership().term()).isGreaterThan(term);
        assertThat(Objects.requireNonNull(survivor.raft
                                .map("limits", Codec.int64())
                                .get("orders")
                                .block(Soon.LIMIT))
                        .value())
                .isEqualTo(7);
        assertThat(survivor.raft
                        .lock("stock")
                        .hold(grant -> Mono.just(grant.fence()))
                        .block(Soon.LIMIT))
                .isGreaterThan(fence);
    }
}
