package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.scheduler.Schedulers;

/** The founders are pods of a StatefulSet, on a network in memory. Nobody resolves their names. */
@Tag("slow")
class StatefulSetTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);

    @TempDir
    Path directory;

    private ApplicationContextRunner pod(String name) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class))
                .withBean(Transport.class, network::transport)
                .withPropertyValues(
                        "reactor-raft.id=" + name,
                        "reactor-raft.dns.service=orders-raft",
                        "reactor-raft.listen=" + name + ".orders-raft:7001",
                        "reactor-raft.data-dir=" + directory.resolve(name));
    }

    @Test
    void aPodThatWasLostHoldsNobodyUp() {
        String lost = "reactor-raft.found-without=orders-2";
        pod("orders-0").withPropertyValues(lost).run(one -> {
            assertThat(one).hasNotFailed();
            pod("orders-1").withPropertyValues(lost).run(other -> {
                assertThat(other).hasNotFailed();
                other.getBean(RaftNode.class).ready().block(SOON);
            });
        });
    }

    @Test
    void healthNamesThePodsThatAreMissing() {
        pod("orders-0").run(context -> {
            NodeHealth health = new NodeHealth(context.getBean(RaftNode.class), context.getBean(NodeRunner.class));
            Soon.until(
                    "it waits for the others",
                    () -> String.valueOf(health.report().details().get("reason"))
                            .matches(".*waits for orders-1.*orders-2.*"));
            assertThat(health.report().status()).isEqualTo(HealthReport.Status.OUT_OF_SERVICE);
        });
    }
}
