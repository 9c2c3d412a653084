package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftLockRegistryAutoConfiguration;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** The registry as {@code LockRegistry<DistributedLock>}. */
class DistributedLockTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftLockRegistryAutoConfiguration.class
    })
    record Application(LockRegistry<DistributedLock> locks, LockRegistry<Lock> plainLocks) {}

    @Test
    @SuppressWarnings("LockNotBeforeTry") // the test counts the unlocks
    void theRegistrysLocksAreDistributedLocksThatLastWhileTheyAreHeld(@TempDir Path directory) throws Exception {
        Duration timeToLive = Duration.ofNanos(1);
        try (ConfigurableApplicationContext application = start(directory)) {
            application.getBean(RaftNode.class).ready().block(SOON);
            DistributedLock lock =
                    application.getBean(Application.class).locks().obtain("orders");

            lock.lock(timeToLive);
            FutureTask<Boolean> other = new FutureTask<>(() -> lock.tryLock(Duration.ofMillis(10), timeToLive));
            new Thread(other).start();
            assertThat(other).as("another thread gets it").succeedsWithin(SOON).isEqualTo(false);
            assertThat(lock.tryLock(SOON, timeToLive)).as("the same thread").isTrue();
            lock.unlock();
            lock.unlock();
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        }
    }

    private static ConfigurableApplicationContext start(Path directory) {
        int port = FreePorts.one();
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--reactor-raft.id=n1",
                        "--reactor-raft.members=n1=127.0.0.1:" + port,
                        "--reactor-raft.data-dir=" + directory);
    }
}
