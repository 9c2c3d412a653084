package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.RaftNode;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The application starts while its node does, and is ready once the node has started. */
class NodeReadinessTest {

    @TempDir
    Path directory;

    private SpringApplication application(Class<?> source, int port) {
        return new SpringApplicationBuilder(source)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + port,
                        "reactor-raft.data-dir=" + directory.resolve("n1"),
                        "reactor-raft.start-timeout=1m",
                        "spring.main.banner-mode=off")
                .build();
    }

    /** Its log opens only once the application has started. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    static class SlowLog {
        private final Sinks.Empty<Void> started = Sinks.empty();
        private final List<String> seen = new CopyOnWriteArrayList<>();

        @Bean
        LogStore log() {
            LogStore log = new ChronicleLogStore();
            return (LogStore) Proxy.newProxyInstance(
                    LogStore.class.getClassLoader(),
                    new Class<?>[] {LogStore.class},
                    (proxy, method, arguments) -> method.getName().equals("open")
                            ? started.asMono()
                                    .then(Mono.defer(() -> log.open(
                                            (Path) arguments[0], (String) arguments[1], (String) arguments[2])))
                            : method.invoke(log, arguments));
        }

        @EventListener
        void started(ApplicationStartedEvent event) {
            see(event.getApplicationContext());
            started.tryEmitEmpty();
        }

        @EventListener
        void ready(ApplicationReadyEvent event) {
            event.getApplicationContext().getBean(RaftNode.class).ready().block();
            see(event.getApplicationContext());
        }

        private void see(ConfigurableApplicationContext context) {
            HealthReport health =
                    new NodeHealth(context.getBean(RaftNode.class), context.getBean(NodeRunner.class)).report();
            seen.add(health.status() + " " + health.details().get("reason"));
        }
    }

    @Test
    void theApplicationIsReadyOnceItsNodeHasStarted() throws IOException {
        try (ConfigurableApplicationContext context =
                application(SlowLog.class, FreePorts.one()).run()) {
            assertThat(context.getBean(SlowLog.class).seen)
                    .containsExactly("OUT_OF_SERVICE the node starts, and reads its log back", "UP null");
        }
    }

    /** Writes a default value while it starts. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    @Import(Total.class)
    static class Writes {
        @Bean
        CommandLineRunner write(RaftNode<Long, Long> node) {
            return arguments -> {
                assertThat(node.status().leadership().leaderId()).isNotNull();
                node.propose(1L).block();
            };
        }
    }

    @Test
    @Tag("slow")
    void aRunnerThatWritesAtTheFirstStartWaitsForTheOtherMembers() throws Exception {
        String members = "--reactor-raft.members=n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one();
        CountDownLatch started = new CountDownLatch(1);
        SpringApplication first = application(Writes.class, 0);
        first.addListeners((ApplicationListener<ApplicationStartedEvent>) event -> started.countDown());
        CompletableFuture<ConfigurableApplicationContext> one = CompletableFuture.supplyAsync(() -> first.run(members));
        started.await();
        String[] other = {members, "--reactor-raft.id=n2", "--reactor-raft.data-dir=" + directory.resolve("n2")};
        try (ConfigurableApplicationContext two = application(Writes.class, 0).run(other);
                ConfigurableApplicationContext context = one.get(1, TimeUnit.MINUTES)) {
            assertThat(two.isRunning() && context.isRunning()).isTrue();
        }
    }

    /** Only asks who leads. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    static class Looks {
        @Bean
        CommandLineRunner look(ObjectProvider<RaftNode<?, ?>> node) {
            return arguments -> assertThat(
                            node.getObject().status().leadership().leaderId())
                    .isNull();
        }
    }

    @Test
    void aRunnerThatAsksForTheNodeLaterDoesNotWait() {
        String members = "--reactor-raft.members=n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one();
        try (ConfigurableApplicationContext alone = application(Looks.class, 0).run(members)) {
            assertThat(alone.isRunning()).isTrue();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    static class Member {}

    @Test
    void aNodeThatCannotStartFailsTheApplication() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SpringApplication application = application(Member.class, taken.getLocalPort());
            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(application::run)
                    .withStackTraceContaining(StartRefusedException.class.getName());
        }
        application(Member.class, FreePorts.one()).run().close();
    }
}
