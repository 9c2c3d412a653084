package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.HealthReport.Status;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Flux;

class NodeHealthTest {

    @Test
    void aLeaderIsNotUpWhileItsDiskIsFull(@TempDir Path directory) {
        InMemoryDisk disk = new InMemoryDisk();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class))
                .withBean(LogStore.class, () -> new InMemoryLogStore(disk))
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory)
                .run(context -> {
                    NodeRunner runner = context.getBean(NodeRunner.class);
                    await(runner, Status.UP);

                    disk.fill();
                    assertThat(await(runner, Status.OUT_OF_SERVICE).details().get("reason"))
                            .asString()
                            .contains("full disk", directory.toString());

                    disk.makeRoom();
                    await(runner, Status.UP);
                });
    }

    private static HealthReport await(NodeRunner runner, Status wanted) {
        return Objects.requireNonNull(Flux.interval(Duration.ofMillis(10))
                .map(tick -> runner.health())
                .filter(health -> health.status() == wanted)
                .blockFirst(Duration.ofMinutes(1)));
    }
}
