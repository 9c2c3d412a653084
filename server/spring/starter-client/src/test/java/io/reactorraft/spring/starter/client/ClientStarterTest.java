package io.reactorraft.spring.starter.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.Codec;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.RaftLeadership;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Applications that have only the starter of the client, against a real server. */
@Tag("slow")
class ClientStarterTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Jobs.class)
    static class Application {}

    static class Jobs {
        private final AtomicInteger runs = new AtomicInteger();
        private final List<Class<?>> events = new CopyOnWriteArrayList<>();

        @LeaderOnly
        Mono<String> plain() {
            return Mono.just("ran");
        }

        @LeaderOnly("invoices")
        @Scheduled(fixedDelay = 100)
        void send() {
            runs.incrementAndGet();
        }

        @EventListener({LeadershipGranted.class, LeadershipRevoked.class})
        void heard(Object event) {
            events.add(event.getClass());
        }

        int runs() {
            return runs.get();
        }

        List<Class<?>> events() {
            return events;
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .properties("spring.main.banner-mode=off")
                .properties(properties)
                .run();
    }

    private static ConfigurableApplicationContext start(RealServer server, String name) {
        return start(
                "spring.application.name=" + name,
                "reactor-raft.servers=" + server.address(),
                "reactor-raft.client.token-file=" + server.clientFiles().resolve("write.token"),
                "reactor-raft.ssl.bundle=servers",
                "spring.ssl.bundle.pem.servers.truststore.certificate=file:"
                        + server.clientFiles().resolve("ca.pem"));
    }

    private static Leadership leading(ApplicationContext application) {
        return application
                .getBean(RaftLeadership.class)
                .changes()
                .filter(Leadership::leading)
                .blockFirst(SOON);
    }

    private static void await(BooleanSupplier reached) {
        Flux.interval(Duration.ofMillis(20))
                .onBackpressureDrop()
                .filter(look -> reached.getAsBoolean())
                .blockFirst(SOON);
    }

    @Test
    void eachApplicationHasItsOwnLeaderAndItsOwnLocks() throws Exception {
        assertThat(ClassUtils.isPresent("net.openhft.chronicle.queue.ChronicleQueue", null))
                .isFalse();
        try (RealServer server = RealServer.start(directory);
                ConfigurableApplicationContext first = start(server, "orders")) {
            Leadership led = leading(first);
            Jobs firstJobs = first.getBean(Jobs.class);
            await(() -> firstJobs.runs() > 0);
            try (ConfigurableApplicationContext second = start(server, "orders");
                    ConfigurableApplicationContext foreign = start(server, "billing")) {
                assertThat(second.getBeanNamesForType(RaftNode.class)).isEmpty();
                RaftLeadership follower = second.getBean(RaftLeadership.class);
                await(() -> led.leaderId().equals(follower.current().leaderId()));
                assertThat(follower.current().term()).isEqualTo(led.term());
                assertThat(firstJobs.plain().block(SOON)).isEqualTo("ran");
                assertThatThrownBy(() -> second.getBean(Jobs.class).plain().block(SOON))
                        .isInstanceOf(RaftException.NotLeader.class);
                assertThat(leading(foreign).leaderId()).isNotEqualTo(led.leaderId());
                shareLocksAndMapsOnlyInOneNamespace(first, second, foreign);
                showsHealthAndMeters(first);

                first.stop();

                assertThat(firstJobs.events()).containsExactly(LeadershipGranted.class, LeadershipRevoked.class);
                assertThat(leading(second).term()).isGreaterThan(led.term());
                await(() -> second.getBean(Jobs.class).runs() > 0);
            }
        }
    }

    private static void shareLocksAndMapsOnlyInOneNamespace(
            ApplicationContext first, ApplicationContext second, ApplicationContext foreign) {
        first.getBean(Coordination.class)
                .map("limits", Codec.int64())
                .put("day", 7L)
                .block(SOON);
        assertThat(second.getBean(Coordination.class)
                        .map("limits", Codec.int64())
                        .get("day")
                        .block(SOON)
                        .value())
                .isEqualTo(7);
        assertThat(foreign.getBean(Coordination.class)
                        .map("limits", Codec.int64())
                        .get("day")
                        .block(SOON))
                .isNull();

        Lock lock = first.getBean(LockRegistry.class).obtain("stock");
        lock.lock();
        try {
            assertThat(second.getBean(LockRegistry.class).obtain("stock").tryLock())
                    .isFalse();
        } finally {
            lock.unlock();
        }

        LockConfiguration report = new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ZERO);
        Optional<SimpleLock> held = first.getBean(LockProvider.class).lock(report);
        assertThat(held).isPresent();
        assertThat(second.getBean(LockProvider.class).lock(report)).isEmpty();
        assertThat(foreign.getBean(LockProvider.class).lock(report))
                .isPresent()
                .get()
                .satisfies(SimpleLock::unlock);
        held.orElseThrow().unlock();
    }

    private static void showsHealthAndMeters(ApplicationContext leader) {
        Health health =
                leader.getBean("raftHealthIndicator", HealthIndicator.class).health();
        assertThat(health).asString().startsWith("UP").contains("serversLeader=n1");
        MeterRegistry meters = leader.getBean(MeterRegistry.class);
        assertThat(meters.get("raft.is.leader").gauge().value()).isEqualTo(1);
        assertThat(meters.get("raft.client.available").gauge().value()).isEqualTo(1);
    }

    @Test
    void theStartWithoutServersFailsUnlessTheApplicationIsStandalone() {
        assertThatThrownBy(ClientStarterTest::start)
                .rootCause()
                .hasMessageContaining("reactor-raft.servers: is not set");
        try (ConfigurableApplicationContext laptop = start("reactor-raft.standalone=true")) {
            leading(laptop);
            await(() -> laptop.getBean(Jobs.class).runs() > 0);
        }
    }
}
