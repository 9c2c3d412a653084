package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.FormPropertiesTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Discovery;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftNode;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Which forms take a bean that is a {@link DiskStateMachine}, and who closes it. */
class StateOnDiskTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private final Recorded store = new Recorded();
    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class));

    /** As a {@code @Bean} method has it: Spring takes {@code close} for the destroy method. */
    private final ApplicationContextRunner application = plain.withBean(
            Recorded.class, () -> store, bean -> bean.setDestroyMethodName(AbstractBeanDefinition.INFER_METHOD));

    @TempDir
    Path directory;

    /** Keeps nothing but the calls. */
    public static final class Recorded implements DiskStateMachine<Long, Long> {
        final List<String> calls = new CopyOnWriteArrayList<>();
        volatile Path place = Path.of("");

        @Override
        public Optional<ByteBuffer> open(Path directory) {
            place = directory;
            calls.add("open");
            return Optional.empty();
        }

        @Override
        public Long apply(Committed<Long> entry) {
            calls.add("apply");
            return entry.command();
        }

        @Override
        public void commit(ByteBuffer note) {
            calls.add("commit");
        }

        @Override
        public void close() {
            calls.add("close");
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.empty();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }
    }

    private ApplicationContextRunner asMember(ApplicationContextRunner runner) {
        return runner.withPropertyValues(
                "reactor-raft.id=n1",
                "reactor-raft.members=n1=127.0.0.1:" + FreePorts.find(1).get(0),
                "reactor-raft.data-dir=" + directory);
    }

    @SuppressWarnings("unchecked")
    private static void write(ApplicationContext context) {
        RaftNode<Long, Long> node = context.getBean(RaftNode.class);
        node.ready().then(node.propose(1L)).block(SOON);
    }

    @Test
    void aMemberCommitsAndClosesTheStoreBeforeSpringClosesItAgain() {
        asMember(application).run(StateOnDiskTest::write);

        assertThat(store.place).isEqualTo(directory.resolve("stores/default"));
        assertThat(store.calls).endsWith("apply", "commit", "close", "close");
    }

    @Test
    void aStandaloneNodeGivesTheStoreATemporaryDirectory() {
        application.withPropertyValues("reactor-raft.standalone=true").run(context -> {
            write(context);
            assertThat(store.place).isAbsolute().isDirectory();
        });

        assertThat(store.place).doesNotExist();
        assertThat(store.calls).endsWith("close", "close");
    }

    @Test
    void eachKindOfDiscoveryIsRefusedByItsProperty() {
        String reason = "the DiskStateMachine " + Recorded.class.getName();
        for (String setting : List.of("discovery.name=localhost", "discovery.database=true")) {
            String property = "reactor-raft." + setting.substring(0, setting.indexOf('='));
            assertRefused(
                    application.withPropertyValues("reactor-raft." + setting),
                    property,
                    reason,
                    "Remove " + property + ". Give each instance a volume in reactor-raft.data-dir");
        }
        assertRefused(
                application
                        .withBean(Discovery.class, () -> () -> Mono.just(Set.of()))
                        .withPropertyValues("reactor-raft.discovery.state-may-be-lost=true"),
                "reactor-raft.discovery",
                reason,
                "Remove the bean of type Discovery");
        assertThat(store.calls).doesNotContain("open");
    }

    @Test
    void aPartIsRefusedByItsName() {
        asMember(plain)
                .withBean(RaftNodeBuilderCustomizer.class, () -> builder -> builder.part("books", store))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("'books'")
                        .hasMessageContaining("only a node's own state machine"));
    }

    @Test
    void aLogWithoutFsyncIsRefusedAndNoPropertyIsBlamed() {
        asMember(application)
                .withBean(
                        LogStore.class,
                        () -> new ChronicleLogStore(WalConfig.defaults().withSyncEntries(false)))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("a log without fsync")
                        .hasMessageNotContaining("reactor-raft."));
    }
}
