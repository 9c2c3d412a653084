package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Grant;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.Mockito;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.DefaultResourceLoader;
import reactor.core.publisher.Mono;

/** Applications with the library for locks, and one without it. */
@Tag("slow")
class RaftCoordinationAutoConfigurationTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private ApplicationContextRunner member;

    record Stock(Coordination raft) {
        long fence(String lock) {
            return raft.lock(lock)
                    .hold(grant -> Mono.just(grant.fence()))
                    .blockOptional(SOON)
                    .orElseThrow();
        }
    }

    record Adder(RaftNode<Long, Long> node) {}

    @BeforeEach
    void member() throws IOException {
        member = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory.resolve("n1"));
    }

    @Test
    void springBootFindsTheConfiguration() {
        assertThat(ImportCandidates.load(AutoConfiguration.class, null))
                .contains(RaftCoordinationAutoConfiguration.class.getName());
    }

    @Test
    void anApplicationTakesLocksBesideItsOwnState() {
        member.withBean(Total.class).withBean(Adder.class).withBean(Stock.class).run(context -> {
            Stock stock = context.getBean(Stock.class);
            long first = stock.fence("stock");
            assertThat(stock.fence("stock")).isGreaterThan(first);
            RaftNode<Long, Long> node = context.getBean(Adder.class).node();
            assertThat(node.propose(5L).map(Applied::result).block(SOON)).isEqualTo(5);
        });
    }

    /** Stops as a web server does: after leadership was given up, before the node. */
    static class Server implements SmartLifecycle {
        private final Stock stock;
        private final CompletableFuture<Grant> granted = new CompletableFuture<>();
        private final List<String> seen = new ArrayList<>();
        private CompletableFuture<Void> work = new CompletableFuture<>();

        Server(Stock stock) {
            this.stock = stock;
        }

        @Override
        public void start() {
            work = stock.raft()
                    .lock("stock")
                    .hold(grant -> {
                        granted.complete(grant);
                        return Mono.<Void>never();
                    })
                    .toFuture();
        }

        @Override
        public void stop() {
            seen.add("has its lock: " + !work.isDone());
            seen.add("gets another: " + (stock.fence("another") > granted.join().fence()));
        }

        @Override
        public boolean isRunning() {
            return seen.isEmpty();
        }

        @Override
        public int getPhase() {
            return SmartLifecycle.DEFAULT_PHASE - 1024;
        }
    }

    @Test
    void locksLastUntilTheNodeStops() {
        member.withBean(Stock.class).withBean(Server.class).run(context -> {
            Server server = context.getBean(Server.class);
            server.start();
            Mono.fromFuture(server.granted).block(SOON);
            context.close();
            assertThat(server.seen).containsExactly("has its lock: true", "gets another: true");
            assertThatExceptionOfType(RaftException.OutcomeUnknown.class) // the work had begun
                    .isThrownBy(() -> Mono.fromFuture(server.work).block(SOON));
        });
    }

    /** Only a member with a coordination ends the sessions of dead instances. */
    @Test
    void aMemberTakesPartThoughNoBeanNeedsTheCoordinationAndBeansAreLazy() {
        TestMember.application()
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    assertThat(context.getBeanFactory().containsSingleton("raftCoordination"))
                            .isTrue();
                    assertThat(context.getBean(Coordination.class)
                                    .instances()
                                    .filter(all -> !all.isEmpty())
                                    .blockFirst(SOON))
                            .containsExactly("n1");
                });
    }

    @Test
    void aStartWithoutTheLibraryNamesIt() {
        SpringApplication excluding = new SpringApplication(
                new DefaultResourceLoader(new FilteredClassLoader(Coordination.class)), Object.class);
        excluding.setWebApplicationType(WebApplicationType.NONE);

        assertThatThrownBy(excluding::run).hasMessageContaining("needs io.reactorraft:reactor-raft-coordination");
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnCoordination {
        @Bean
        Coordination own(RaftNode<?, ?> node) {
            return Coordination.of(node);
        }
    }

    @Test
    void theApplicationsOwnCoordinationIsUsed() {
        member.withUserConfiguration(OwnCoordination.class)
                .withBean(Stock.class)
                .run(context -> {
                    assertThat(context).hasSingleBean(Coordination.class).hasBean("own");
                    assertThat(context.getBean(Stock.class).fence("stock")).isPositive();
                });
    }

    private RaftNode<?, ?> nodeWithoutThePart(int port) {
        return RaftNode.builder("n1")
                .members("n1=127.0.0.1:" + port)
                .dataDir(directory.resolve("own"))
                .build();
    }

    /** It may have no use for locks. */
    @Test
    void aNodeOfTheApplicationsOwnNeedsNoPart() throws IOException {
        int port = FreePorts.one();
        ApplicationContextRunner own = member.withBean("own", RaftNode.class, () -> nodeWithoutThePart(port));
        own.run(context -> assertThat(context).hasNotFailed());
        own.withBean(Stock.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("Coordination.state()) on its builder"));
    }

    @Test
    void aMockInThePlaceOfTheNodeIsExplained() {
        member.withBean(Stock.class)
                .withBean(RaftNode.class, () -> Mockito.mock(RaftNode.class))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidRaftPropertyException.class)
                        .hasMessageContaining("is a mock"));
    }
}
