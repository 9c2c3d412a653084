package io.reactorraft.spring.boot.internal.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftLockProvider;
import io.reactorraft.spring.boot.RaftShedLockAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import io.reactorraft.testkit.TestRaft;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.Mockito;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** ShedLock's own tests of a lock provider, and the provider in an application. {@link ShedLocksTest} has the faults of the group. */
@Tag("slow")
class ShedLockTest extends AbstractExtensibleLockProviderIntegrationTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);

    private static final TestRaft RAFT = new TestRaft().part("coordination", Coordination::state);
    private static final RaftNode<Void, Void> NODE = RAFT.node();
    private static final Coordination COORDINATION = Coordination.of(NODE);
    private static final SharedMap<ShedLockEntry> ENTRIES = COORDINATION.map(ShedLockEntry.MAP, ShedLockEntry.CODEC);
    private static final GenericApplicationContext CONTEXT = context();
    private static final RaftLockProvider PROVIDER = new RaftLockProvider(CONTEXT);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RaftShedLockAutoConfiguration.class))
            .withBean(Coordination.class, () -> COORDINATION);

    private static GenericApplicationContext context() {
        GenericApplicationContext context = new GenericApplicationContext();
        context.getBeanFactory().registerSingleton("coordination", COORDINATION);
        context.refresh();
        return context;
    }

    @BeforeAll
    static void start() {
        NODE.start().block(SOON);
    }

    @AfterAll
    static void close() {
        CONTEXT.close();
        RAFT.close();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return PROVIDER;
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(entry(name).filter(ShedLockEntry::lasts)).isEmpty();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(entry(name).filter(ShedLockEntry::lasts)).isPresent();
    }

    private static Optional<ShedLockEntry> entry(String name) {
        return ENTRIES.get(name).map(entry -> entry.value()).blockOptional(SOON);
    }

    private static LockConfiguration anHour(String name) {
        return new LockConfiguration(ClockProvider.now(), name, HOUR, Duration.ZERO);
    }

    @Test
    void theApplicationGetsOneIfItHasNone() {
        runner.run(context -> assertThat(context).getBean(LockProvider.class).isInstanceOf(RaftLockProvider.class));
        runner.withBean("own", LockProvider.class, () -> Mockito.mock(LockProvider.class))
                .run(context ->
                        assertThat(context).hasSingleBean(LockProvider.class).hasBean("own"));
        runner.withClassLoader(new FilteredClassLoader(LockProvider.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("raftLockProvider"));
    }

    static class HasAPrimaryOne {
        @Bean
        @Primary
        LockProvider database() {
            return wanted -> Optional.empty();
        }
    }

    /** ShedLock fails each job if it cannot choose between two providers. */
    @Test
    void aPrimaryProviderThatWrapsNothingStaysTheOnlyOne() {
        runner.withUserConfiguration(HasAPrimaryOne.class)
                .run(context -> assertThat(context.getBeanNamesForType(LockProvider.class))
                        .containsExactly("database"));
    }

    /** As the page has it. */
    static class MakesItsOwn {
        @Bean
        LockProvider lockProvider(ConfigurableApplicationContext context) {
            var threads = new CustomizableThreadFactory("lock-extensions-");
            threads.setDaemon(true);
            return new KeepAliveLockProvider(
                    new RaftLockProvider(context), Executors.newScheduledThreadPool(1, threads));
        }
    }

    static class WrapsTheStarters {
        @Bean
        @Primary
        LockProvider lockProvider(ExtensibleLockProvider ofTheGroup) {
            return new KeepAliveLockProvider(
                    ofTheGroup, Mockito.mock(ScheduledExecutorService.class, Mockito.RETURNS_MOCKS));
        }
    }

    @Test
    void theApplicationCanWrapIt() {
        for (Class<?> application : new Class<?>[] {MakesItsOwn.class, WrapsTheStarters.class}) {
            runner.withUserConfiguration(application).run(context -> {
                LockProvider provider = context.getBean(LockProvider.class);
                assertThat(provider).isInstanceOf(KeepAliveLockProvider.class);
                SimpleLock lock = provider.lock(anHour("wrapped")).orElseThrow();
                assertLocked("wrapped");
                lock.unlock();
                context.close();
                assertThat(provider.lock(anHour("wrapped")))
                        .as("after the shutdown has begun")
                        .isEmpty();
                assertThat(entry("wrapped")).isEmpty();
            });
        }
    }

    @Test
    void thePageShowsTheWrapperThatIsTested() throws IOException {
        String page = Files.readString(Path.of("../../docs/embedding/shedlock.md"));
        int begin = page.indexOf("@Bean");
        assertThat(Path.of("src/test/java/io/reactorraft/spring/boot/internal/shedlock/ShedLockTest.java"))
                .content()
                .containsIgnoringWhitespaces(page.substring(begin, page.indexOf("```", begin)));
    }

    @Test
    void anInterruptKeepsNeitherTakeNorUnlockFromTheGroup() {
        Thread.currentThread().interrupt();
        try {
            PROVIDER.lock(anHour("interrupted")).orElseThrow().unlock();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(entry("interrupted")).isEmpty();
    }

    @Test
    void aFailureIsALockExceptionThatNamesLockAndGroup() {
        String name = "long".repeat(200);
        assertThatThrownBy(() -> PROVIDER.lock(anHour(name)))
                .isInstanceOf(LockException.class)
                .hasMessageContainingAll(name, "Raft group", "512")
                .hasCauseInstanceOf(RaftException.Rejected.class);
    }

    /** Earlier releases write and read these bytes: seconds, nanoseconds, and an id. */
    @Test
    void instancesOfEarlierReleasesAndThisOneExcludeEachOther() {
        SharedMap<byte[]> released = COORDINATION.map("shedlock", Codec.bytes());
        released.put("mixed", releasedEntry(Instant.now().plus(HOUR))).block(SOON);
        assertThat(PROVIDER.lock(anHour("mixed"))).isEmpty();

        released.put("mixed", releasedEntry(Instant.now().minusSeconds(1))).block(SOON);
        LockConfiguration wanted = anHour("mixed");
        SimpleLock lock = PROVIDER.lock(wanted).orElseThrow();
        ByteBuffer ours = ByteBuffer.wrap(
                Objects.requireNonNull(released.get("mixed").block(SOON)).value());
        assertThat(ours.remaining()).isEqualTo(32);
        assertThat(Instant.ofEpochSecond(ours.getLong(), ours.getLong()))
                .isBetween(wanted.getLockAtMostUntil(), Instant.now().plus(HOUR));
        lock.unlock();
    }

    private static byte[] releasedEntry(Instant until) {
        return ByteBuffer.allocate(32)
                .putLong(until.getEpochSecond())
                .putLong(until.getNano())
                .putLong(7)
                .putLong(7)
                .array();
    }

    @EnableConfigurationProperties(RaftProperties.class)
    static class WithProperties {}

    @Test
    void theStartResumesSavedUnlocksThoughNoJobIsDue(@TempDir Path dataDir) {
        ShedLockEntry held = ShedLockEntry.withoutHolder(Instant.now().plus(HOUR));
        ENTRIES.put("saved", held).block(SOON);
        SavedUnlocks saved = new SavedUnlocks(dataDir);
        saved.save(new ShedLockUnlock("saved", held.id(), Instant.EPOCH, held.until(), false));
        runner.withUserConfiguration(WithProperties.class)
                .withPropertyValues("reactor-raft.data-dir=" + dataDir)
                .run(context ->
                        Soon.until("the unlock is done", () -> saved.all().isEmpty()));
        assertThat(entry("saved")).isEmpty();
    }

    /** Spring interrupts a job when it destroys the executor, and does not wait for the job. */
    @Test
    void theNodeWaitsForAJobThatEndsAfterTheBeansAreDestroyed() {
        CompletableFuture<Void> destroyed = new CompletableFuture<>();
        ScheduledExecutorService job = Executors.newSingleThreadScheduledExecutor();
        try (TestRaft own = new TestRaft().part("coordination", Coordination::state)) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            RaftAutoConfiguration.class,
                            RaftCoordinationAutoConfiguration.class,
                            RaftShedLockAutoConfiguration.class))
                    .withBean(RaftNode.class, own::node)
                    .withBean(DisposableBean.class, () -> () -> destroyed.complete(null))
                    .run(context -> {
                        LockProvider provider = context.getBean(LockProvider.class);
                        SharedMap<byte[]> entries =
                                context.getBean(Coordination.class).map("shedlock", Codec.bytes());
                        SimpleLock lock = provider.lock(anHour("running")).orElseThrow();
                        CompletableFuture<Boolean> lockedStill = destroyed.thenApplyAsync(
                                nothing -> {
                                    assertThat(provider.lock(anHour("due"))).isEmpty();
                                    boolean locked = entries.get("running")
                                            .blockOptional(SOON)
                                            .isPresent();
                                    lock.unlock();
                                    return locked;
                                },
                                CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, job));
                        context.close();
                        assertThat(lockedStill).succeedsWithin(SOON).isEqualTo(true);
                    });
        } finally {
            job.shutdownNow();
        }
    }
}
