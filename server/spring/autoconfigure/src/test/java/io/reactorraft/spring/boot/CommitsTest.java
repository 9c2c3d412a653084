package io.reactorraft.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Discovery;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.StateMachine;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Positions and the streams of committed commands in each form of the starter, from the start of an application to its end. */
class CommitsTest {
    private final WebServer webServer = new WebServer();

    @TempDir
    Path directory;

    /** Stops in the phase in which a web server waits for its requests. */
    private static final class WebServer implements SmartLifecycle {
        private volatile Runnable atStop = () -> {};
        private volatile boolean running;

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            atStop.run();
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return SmartLifecycle.DEFAULT_PHASE - 1024;
        }
    }

    /** A part without a state. */
    private static final class Echo implements StateMachine<String, String> {
        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> resultCodec() {
            return Codec.utf8();
        }

        @Override
        public String apply(Committed<String> entry) {
            return entry.command();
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

    private ApplicationContextRunner application(String form) {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class))
                .withBean(Total.class)
                .withBean(WebServer.class, () -> webServer)
                .withBean(RaftNodeBuilderCustomizer.class, () -> builder -> builder.part("echo", new Echo()));
        return switch (form) {
            case "fixed" ->
                application.withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory);
            case "discovery" -> discovered(application, "127.0.0.1:" + FreePorts.one());
            case "database" ->
                application
                        .withBean(
                                DataSource.class,
                                () -> new DriverManagerDataSource(
                                        "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1", "sa", ""))
                        .withPropertyValues(
                                "reactor-raft.discovery.database=true",
                                "spring.application.name=commits",
                                "spring.datasource.url=jdbc:h2:mem:");
            default -> application.withPropertyValues("reactor-raft.standalone=true");
        };
    }

    private static ApplicationContextRunner discovered(ApplicationContextRunner application, String address) {
        return application
                .withBean(Discovery.class, () -> () -> Mono.just(Set.of(address)))
                .withPropertyValues(
                        "reactor-raft.address=" + address,
                        "reactor-raft.discovery.settle=1s",
                        "reactor-raft.discovery.state-may-be-lost=true");
    }

    @SuppressWarnings("unchecked")
    private static RaftNode<Long, Long> node(BeanFactory beans) {
        return beans.getBean(RaftNode.class);
    }

    private static <T> T await(Mono<T> answer) {
        return requireNonNull(answer.block(Soon.LIMIT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"standalone", "fixed", "discovery", "database"})
    @Tag("slow")
    void streamsGoOnFromAReadAndFailBeforeTheWebServerStops(String form) {
        application(form).run(context -> {
            RaftNode<Long, Long> node = node(context);
            Total total = context.getBean(Total.class);
            RaftPart<Echo, String, String> part = node.part(Echo.class);
            node.ready().block(Soon.LIMIT);
            Position begin = await(node.readAt(total::value)).position();
            Positioned<Long> written = await(node.proposeAt(5L));
            Position said = await(part.proposeAt("hello")).position();
            assertThat(await(node.readAt(written.position(), total::value)).value())
                    .isEqualTo(5);
            assertThat(await(part.readAt(said, echo -> "read")).position().index())
                    .isGreaterThanOrEqualTo(said.index());

            List<Object> seen = new CopyOnWriteArrayList<>();
            node.committed(begin).subscribe(next -> seen.add(next.command()), seen::add);
            part.committed(begin).subscribe(next -> seen.add(next.command()), seen::add);
            Soon.until("both commands have come", () -> seen.size() == 2);
            CompletableFuture<List<Object>> atTheWebServersStop = new CompletableFuture<>();
            webServer.atStop = () -> {
                part.committed(begin).subscribe(seen::add, seen::add); // a request that came at the last moment
                seen.add(await(node.read(total::value).map(value -> "the node still reads " + value)));
                atTheWebServersStop.complete(List.copyOf(seen));
            };
            context.close();

            List<Object> signals = atTheWebServersStop.getNow(List.of());
            assertThat(signals).hasSize(6).endsWith("the node still reads 5");
            assertThat(signals.subList(0, 2)).containsExactlyInAnyOrder(5L, "hello");
            assertThat(signals.subList(2, 5))
                    .allSatisfy(error -> assertThat((Throwable) error)
                            .isInstanceOf(RaftException.Stopped.class)
                            .hasMessageContaining("the application stops"));
        });
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"standalone", "fixed"})
    void watchesAndUpdatesWaitForTheStartAndFailWhenTheApplicationStops(String form) {
        List<Object> seen = new CopyOnWriteArrayList<>();
        application(form)
                .withBean("watches", BeanFactoryAware.class, () -> beans -> {
                    Total total = beans.getBean(Total.class);
                    RaftPart<Echo, String, String> part = node(beans).part(Echo.class);
                    List.of(
                                    node(beans).watch(total::value),
                                    node(beans).follow(null, total::value),
                                    part.watch(echo -> "state"),
                                    part.follow(null, echo -> "state"))
                            .forEach(stream -> stream.subscribe(seen::add, seen::add));
                })
                .run(context -> {
                    Soon.until("each stream has its first value", () -> seen.size() == 4);
                    assertThat(seen).contains(0L, "state").doesNotHaveAnyElementsOfTypes(Throwable.class);
                    seen.clear();
                    CompletableFuture<List<Object>> atTheWebServersStop = new CompletableFuture<>();
                    webServer.atStop = () -> atTheWebServersStop.complete(List.copyOf(seen));
                    context.close();

                    assertThat(atTheWebServersStop.getNow(List.of()))
                            .hasSize(4)
                            .hasOnlyElementsOfType(RaftException.Stopped.class);
                });
    }

    /** So an outbox logs no failure at a shutdown, and does not try again. */
    @Test
    void leaderOnlyWorkIsCancelledBeforeItsStreamFails() {
        application("standalone").run(context -> {
            RaftNode<Long, Long> node = node(context);
            Position begin = await(node.ready().then(node.readAt(() -> 0))).position();
            await(node.propose(5L));
            node.whileLeader(leadership -> node.committed(begin).map(Committed::command))
                    .as(StepVerifier::create)
                    .expectNext(5L)
                    .then(context::close)
                    .expectComplete()
                    .verify(Soon.LIMIT);
        });
    }

    @Test
    void aBeanMaySubscribeBeforeTheNodeHasStarted() {
        CompletableFuture<String> first = new CompletableFuture<>();
        application("standalone")
                .withBean("follows", BeanFactoryAware.class, () -> beans -> {
                    RaftPart<Echo, String, String> part = node(beans).part(Echo.class);
                    part.readAt(echo -> 0)
                            .delayUntil(now -> part.proposeAt("hello"))
                            .flatMapMany(now -> part.committed(now.position()))
                            .subscribe(next -> first.complete(next.command()), first::completeExceptionally);
                })
                .run(context -> assertThat(first).succeedsWithin(Soon.LIMIT).isEqualTo("hello"));
    }

    @Test
    @Tag("slow")
    void aBeanMayWaitForACommandWhileItIsMade() {
        ApplicationContextRunner application = application("fixed");
        CompletableFuture<Position> stored = new CompletableFuture<>();
        application.run(context -> {
            RaftNode<Long, Long> node = node(context);
            stored.complete(await(node.ready().then(node.proposeAt(5L))).position());
            await(node.propose(7L));
        });
        CompletableFuture<Long> next = new CompletableFuture<>();
        application
                .withBean(
                        "waits",
                        BeanFactoryAware.class,
                        () -> beans -> next.complete(node(beans)
                                .committed(stored.join())
                                .map(Committed::command)
                                .blockFirst(Soon.LIMIT)))
                .run(context -> assertThat(next).isCompletedWithValue(7L));
    }
}
