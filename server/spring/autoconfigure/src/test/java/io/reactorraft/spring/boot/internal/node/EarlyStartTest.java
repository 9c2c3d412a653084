package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.reactorraft.Codec;
import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftShedLockAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.TestMember;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

/** Beans that wait for the group while they are made. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class EarlyStartTest {
    private static final List<Consumer<BeanFactory>> LOCKS =
            List.of(EarlyStartTest::lock, EarlyStartTest::hold, EarlyStartTest::shedLock);

    @TempDir
    Path directory;

    private static void lock(BeanFactory beans) {
        Lock lock = coordination(beans).lock("prepare").blocking();
        lock.lock();
        try {
            assertThat(beans.getBean(NodeRunner.class).isBeforeItsPhase()).isTrue();
        } finally {
            lock.unlock();
        }
    }

    private static void hold(BeanFactory beans) {
        coordination(beans).lock("prepare").hold(Mono.empty()).block();
    }

    private static Coordination coordination(BeanFactory beans) {
        return beans.getBean(Coordination.class);
    }

    private static ApplicationContextRunner withInit(ApplicationContextRunner application, Consumer<BeanFactory> init) {
        return application.withBean("prepares", BeanFactoryAware.class, () -> init::accept);
    }

    private ApplicationContextRunner member(String members) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RaftAutoConfiguration.class,
                        RaftCoordinationAutoConfiguration.class,
                        RaftShedLockAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=" + members,
                        "reactor-raft.data-dir=" + directory.resolve("n1"));
    }

    static Stream<Named<Consumer<BeanFactory>>> waits() {
        return Stream.of(
                named("lock()", EarlyStartTest::lock),
                named(
                        "a future of a stream",
                        beans -> coordination(beans)
                                .instances()
                                .next()
                                .toFuture()
                                .join()),
                named(
                        "a future of the map",
                        beans -> coordination(beans)
                                .map("limits", Codec.int64())
                                .put("orders", 1L)
                                .toFuture()
                                .join()),
                named(
                        "a list for operators",
                        beans -> coordination(beans).admin().locks().block()),
                named("hold(…).block()", EarlyStartTest::hold),
                named(
                        "a stream",
                        beans -> coordination(beans)
                                .instances()
                                .filter(all -> all.contains("n1"))
                                .blockFirst()),
                named(
                        "a future",
                        beans -> coordination(beans)
                                .lock("prepare")
                                .hold(Mono.empty())
                                .toFuture()
                                .join()));
    }

    @ParameterizedTest
    @MethodSource("waits")
    void aBeanMayWaitForTheCoordinationWithoutATimeoutWhileItIsCreated(Consumer<BeanFactory> init) {
        withInit(TestMember.application(), init).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(NodeRunner.class).isRunning()).isTrue();
        });
    }

    @Test
    void aBeanMayWaitUntilTheNodeIsReadyWhileItIsCreated() throws IOException {
        withInit(
                        member("n1=127.0.0.1:" + FreePorts.one()),
                        beans -> beans.getBean(RaftNode.class).ready().block())
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static Optional<SimpleLock> shedLock(BeanFactory beans) {
        return beans.getBean(LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), "migration", Duration.ofHours(1), Duration.ZERO));
    }

    @Test
    void aBeanMayWaitForARequestToTheNodeWhileItIsCreated() {
        withInit(
                        member("n1=127.0.0.1:" + FreePorts.one()),
                        beans -> beans.getBean(RaftNode.class)
                                .readIndex(Consistency.LINEARIZABLE)
                                .block())
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** The other thread may wait for the container's lock, and must hold none of ours meanwhile. */
    @Test
    void aTakeInTheBackgroundDoesNotBlockTheBeanMaker() {
        withInit(member("n1=127.0.0.1:" + FreePorts.one()), beans -> {
                    LockProvider injected = beans.getBean(LockProvider.class);
                    LockConfiguration lock =
                            new LockConfiguration(Instant.now(), "other", Duration.ofHours(1), Duration.ZERO);
                    Thread other = new Thread(() -> injected.lock(lock).ifPresent(SimpleLock::unlock));
                    other.start();
                    Awaitility.await().atMost(Soon.LIMIT).until(() -> other.getState() != Thread.State.RUNNABLE);
                    shedLock(beans).orElseThrow().unlock();
                })
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shedLockStartsTheNodeOnAnyThread() {
        withInit(member("n1=127.0.0.1:" + FreePorts.one()), beans -> {
                    LockProvider injected = beans.getBean(LockProvider.class);
                    LockConfiguration lock =
                            new LockConfiguration(Instant.now(), "migration", Duration.ofHours(1), Duration.ZERO);
                    CompletableFuture.runAsync(
                                    () -> injected.lock(lock).orElseThrow().unlock())
                            .orTimeout(1, TimeUnit.MINUTES)
                            .join();
                })
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aTrainingRunGetsNoLockOfShedLockAndOpensNothing() {
        ApplicationContextRunner training = withInit(member("n1=127.0.0.1:" + FreePorts.one()), beans -> {
            assertThat(shedLock(beans)).isEmpty();
            throw new IllegalStateException("the context ends here");
        });
        new ApplicationContextRunner().run(context -> {}); // Spring reads the property once, and would end this process
        training.withSystemProperties("spring.context.exit=onRefresh")
                .run(context -> assertThat(context).getFailure().hasRootCauseMessage("the context ends here"));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void withoutTheOtherMembersTheStartFailsAndSaysWhy() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        ApplicationContextRunner alone = member("n1=127.0.0.1:" + ports.get(0) + ",n2=127.0.0.1:" + ports.get(1))
                .withPropertyValues("reactor-raft.start-timeout=300ms");
        for (Consumer<BeanFactory> init : LOCKS) {
            withInit(alone, init)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasRootCauseInstanceOf(InvalidRaftPropertyException.class)
                            .hasStackTraceContaining("a bean has waited for the group"));
        }
    }

    @Test
    void aNodeThatCannotStartFailsTheBeanWithItsReason() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (Consumer<BeanFactory> init : LOCKS) {
                withInit(member("n1=127.0.0.1:" + taken.getLocalPort()), init)
                        .run(context -> assertThat(context)
                                .getFailure()
                                .hasStackTraceContaining(String.valueOf(taken.getLocalPort())));
            }
        }
    }

    /** As in a training run, the context ends before its life cycle begins. */
    @Test
    void aBeanThatOnlySubscribesOpensNothing() throws IOException {
        withInit(member("n1=127.0.0.1:" + FreePorts.one()), beans -> {
                    Coordination raft = coordination(beans);
                    assertThat(raft.lock("stock").blocking()).isNotNull();
                    raft.leadership("feed").whileLeader(grant -> Mono.never()).subscribe();
                    raft.lock("stock").hold(Mono.empty()).onErrorComplete().subscribe();
                    raft.map("limits", Codec.int64())
                            .get("orders")
                            .onErrorComplete()
                            .subscribe();
                    throw new IllegalStateException("the context ends here");
                })
                .run(context -> assertThat(context).getFailure().hasRootCauseMessage("the context ends here"));
        assertThat(directory).isEmptyDirectory();
    }
}
