package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftLockRegistryAutoConfiguration;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.lang.reflect.Method;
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
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/** The registry as {@code LockRegistry<DistributedLock>}. By reflection, since this module is also compiled with Spring Integration 6. */
class DistributedLockTest {
    private static final String TYPE = "org.springframework.integration.support.locks.DistributedLock";
    private static final Duration SOON = Duration.ofSeconds(60);

    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftLockRegistryAutoConfiguration.class
    })
    static class Application {}

    @Test
    void theRegistrysLocksAreDistributedLocksThatLastWhileTheyAreHeld(@TempDir Path directory) throws Exception {
        assumeTrue(ClassUtils.isPresent(TYPE, null), "Spring Integration 7 or later");
        Class<?> type = Class.forName(TYPE);
        Method tryLock = type.getMethod("tryLock", Duration.class, Duration.class);
        Duration timeToLive = Duration.ofNanos(1);
        try (ConfigurableApplicationContext application = start(directory)) {
            application.getBean(RaftNode.class).ready().block(SOON);
            Lock lock = application.getBean(LockRegistry.class).obtain("orders");
            assertThat(lock).isInstanceOf(type).isIn(lock);

            type.getMethod("lock", Duration.class).invoke(lock, timeToLive);
            FutureTask<Object> other = new FutureTask<>(() -> tryLock.invoke(lock, Duration.ofMillis(10), timeToLive));
            new Thread(other).start();
            assertThat(other).as("another thread gets it").succeedsWithin(SOON).isEqualTo(false);
            assertThat(tryLock.invoke(lock, SOON, timeToLive))
                    .as("the same thread")
                    .isEqualTo(true);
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
